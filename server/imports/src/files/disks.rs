//! Chunks in a directory of each node, and the questions by which nodes exchange them.
//!
//! **Invariant:** a file is written only if a majority of the voters has synced all of it, and a
//! chunk is lost only if every member says that it has no intact copy.

use std::fs;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use bincode::{Decode, Encode};
use bytes::Bytes;
use futures_util::future::join_all;
use futures_util::stream::{FuturesUnordered, StreamExt};
use holdfast_engine::codec;
use holdfast_replication::{NoAnswer, Node, Question, Stuck, Topic};
use tokio::task::spawn_blocking;

use super::{Chunk, Error, File};

/// Nodes of different builds exchange these: append only.
#[derive(Encode, Decode)]
enum Asked {
    Write(Chunk, Vec<u8>),
    /// The answer is empty if the node lacks it.
    Read(Chunk),
    Remove(Vec<Chunk>),
}

pub struct Disks {
    node: Node,
    me: u64,
    dir: PathBuf,
}

impl Disks {
    pub fn new(node: Node, dir: PathBuf) -> Self {
        Self { me: node.status().node, node, dir }
    }

    /// Writes to all voters that have not `failed`, so a dead one delays a file only once.
    pub async fn write(
        &self,
        chunk: Chunk,
        sealed: Vec<u8>,
        failed: &mut Vec<u64>,
    ) -> Result<(), Error> {
        let mut voters = self.node.questions().voters();
        let quorum = voters.len() / 2 + 1;
        voters.retain(|voter| !failed.contains(voter));
        let question = encode(Asked::Write(chunk, sealed));
        let answers = join_all(voters.iter().map(|voter| self.ask(*voter, &question))).await;
        let (mut copies, mut why) = (0, Error::Unavailable("there are too few voters".to_owned()));
        for (voter, answer) in voters.into_iter().zip(answers) {
            match answer {
                Ok(_) => copies += 1,
                Err(error) => {
                    failed.push(voter);
                    why = error;
                }
            }
        }
        if copies >= quorum { Ok(()) } else { Err(why) }
    }

    /// Reads this node's copy, or else fetches and keeps another's.
    pub async fn read(&self, chunk: Chunk) -> Result<Bytes, Error> {
        let question = encode(Asked::Read(chunk));
        let mut why = match self.ask(self.me, &question).await.map(|sealed| chunk.open(&sealed)) {
            Ok(Some(content)) => return Ok(content),
            Ok(None) => Error::Lost,
            Err(error) => error,
        };
        let others = self.node.questions().nodes().into_iter().filter(|node| *node != self.me);
        let mut answers: FuturesUnordered<_> = others.map(|it| self.ask(it, &question)).collect();
        while let Some(answer) = answers.next().await {
            match answer {
                Ok(sealed) => {
                    let Some(content) = chunk.open(&sealed) else { continue };
                    // A full disk does not keep this node from reading.
                    let _ = self.ask(self.me, &encode(Asked::Write(chunk, sealed.into()))).await;
                    return Ok(content);
                }
                Err(error) => why = error,
            }
        }
        Err(why)
    }

    pub async fn discard(&self, file: File) {
        if file.bytes > 0 {
            let question = encode(Asked::Remove(file.chunks().collect()));
            let nodes = self.node.questions().nodes();
            join_all(nodes.into_iter().map(|node| self.ask(node, &question))).await;
        }
    }

    pub async fn remove(&self, chunk: Chunk) -> Result<(), Error> {
        self.ask(self.me, &encode(Asked::Remove(vec![chunk]))).await.map(drop)
    }

    pub async fn list(&self) -> Result<Vec<Chunk>, Error> {
        let listed = self.on_disk(|dir| {
            let entries = fs::read_dir(dir).and_then(Iterator::collect::<io::Result<Vec<_>>>);
            let entries = or_missing(entries)?.into_iter();
            Ok(entries.filter_map(|entry| Chunk::named(entry.file_name().to_str()?)).collect())
        });
        listed.await.map_err(|NoAnswer(why)| Error::Unavailable(why))
    }

    /// Answers other nodes, one question at a time.
    pub async fn keep_answering(&self) {
        let mut questions = self.node.questions().listen(Topic::Files);
        while let Some(Question { body, answer }) = questions.recv().await {
            // The other node may have given up.
            let _ = answer.send(self.answer(body).await);
        }
    }

    async fn ask(&self, node: u64, question: &Bytes) -> Result<Bytes, Error> {
        let answer = if node == self.me {
            self.answer(question.clone()).await
        } else {
            self.node.questions().ask(node, Topic::Files, question.clone()).await
        };
        answer.map_err(|why| Error::Unavailable(format!("node {node}: {why}")))
    }

    async fn answer(&self, question: Bytes) -> Result<Bytes, NoAnswer> {
        let is_full = matches!(self.node.status().stuck, Some(Stuck::DiskFull { .. }));
        let answered = self.on_disk(move |dir| {
            let path = |chunk: Chunk| dir.join(chunk.to_string());
            match codec::decode(&question).map_err(io::Error::other)? {
                Asked::Read(chunk) => return Ok(or_missing(fs::read(path(chunk)))?.into()),
                // The reserve is for the log.
                Asked::Write(..) if is_full => return Err(ErrorKind::StorageFull.into()),
                Asked::Write(chunk, sealed) => write_synced(dir, &path(chunk), &sealed)?,
                Asked::Remove(chunks) => {
                    chunks.into_iter().try_for_each(|it| or_missing(fs::remove_file(path(it))))?;
                }
            }
            Ok(Bytes::new())
        });
        answered.await
    }

    async fn on_disk<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Path) -> io::Result<T> + Send + 'static,
    ) -> Result<T, NoAnswer> {
        let dir = self.dir.clone();
        let done = spawn_blocking(move || work(&dir)).await.map_err(io::Error::other).flatten();
        done.map_err(|error| NoAnswer(error.to_string()))
    }
}

fn encode(asked: Asked) -> Bytes {
    codec::encode(&asked).into()
}

/// Needs no rename: a torn chunk fails its hash, and a second write has the same bytes.
fn write_synced(dir: &Path, path: &Path, bytes: &[u8]) -> io::Result<()> {
    fs::create_dir_all(dir)?;
    let mut file = fs::File::options().write(true).create(true).truncate(false).open(path)?;
    file.write_all(bytes)?;
    file.sync_all()?;
    [dir, &dir.join("..")].into_iter().try_for_each(|dir| fs::File::open(dir)?.sync_all())
}

fn or_missing<T: Default>(result: io::Result<T>) -> io::Result<T> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(T::default()),
        result => result,
    }
}
