//! A partner's receiver of webhooks. The test gets each request, and decides when and how it is
//! answered.

use std::collections::BTreeMap;
use std::time::Duration;

use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;
use tokio::time::timeout;

/// How long a test waits for a request before it fails.
const PATIENCE: Duration = Duration::from_secs(60);

pub struct Receiver {
    pub url: String,
    calls: mpsc::UnboundedReceiver<Call>,
    _listener: JoinSet<()>,
}

/// A request that waits for its answer.
pub struct Call {
    pub message: Message,
    status: oneshot::Sender<(u16, String)>,
}

#[derive(Debug, Clone)]
pub struct Message {
    /// The path and the query.
    pub target: String,
    pub headers: BTreeMap<String, String>,
    pub body: String,
}

impl Receiver {
    pub async fn start() -> Self {
        let socket = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/in", socket.local_addr().unwrap());
        let ((tell, calls), mut listener) = (mpsc::unbounded_channel(), JoinSet::new());
        listener.spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((stream, _)) = socket.accept().await {
                connections.spawn(serve(BufReader::new(stream), tell.clone()));
            }
        });
        Self { url, calls, _listener: listener }
    }

    pub async fn next(&mut self) -> Call {
        timeout(PATIENCE, self.calls.recv()).await.expect("no webhook arrives").unwrap()
    }

    /// A request that has arrived already.
    pub fn waiting(&mut self) -> Option<Call> {
        self.calls.try_recv().ok()
    }
}

impl Call {
    pub fn answer(self, status: u16) -> Message {
        self.reply(status, String::new())
    }

    /// Answers with a body.
    pub fn reply(self, status: u16, body: String) -> Message {
        // The sender may have gone.
        let _ = self.status.send((status, body));
        self.message
    }
}

impl Message {
    pub fn id(&self) -> &str {
        &self.headers["webhook-id"]
    }

    pub fn json(&self) -> Value {
        self.body.parse().unwrap()
    }
}

async fn serve(mut stream: BufReader<TcpStream>, tell: mpsc::UnboundedSender<Call>) -> Option<()> {
    loop {
        let mut lines = (&mut stream).lines();
        let target = lines.next_line().await.ok()??.split(' ').nth(1)?.to_owned();
        let mut headers = BTreeMap::new();
        while let Some((name, value)) = lines.next_line().await.ok()??.split_once(": ") {
            headers.insert(name.to_lowercase(), value.to_owned());
        }
        let mut body = vec![0; headers["content-length"].parse().unwrap()];
        stream.read_exact(&mut body).await.ok()?;
        let message = Message { target, headers, body: String::from_utf8(body).unwrap() };
        let (status, answered) = oneshot::channel();
        tell.send(Call { message, status }).ok()?;
        let (status, body) = answered.await.ok()?;
        let length = body.len();
        let head =
            format!("HTTP/1.1 {status} \r\nlocation: /moved\r\ncontent-length: {length}\r\n\r\n");
        stream.write_all((head + &body).as_bytes()).await.ok()?;
    }
}
