//! A relay between a client and a node, which cuts connections after a given number of bytes.

use std::io::{self, Read};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread;

#[derive(Clone, Copy)]
pub enum Cut {
    /// Nothing more passes, in either direction.
    Request(u64),
    Reply(u64),
    /// The node can still answer.
    RequestOnly(u64),
}

pub struct Relay {
    pub url: String,
    /// The node's URL.
    pub target: Arc<Mutex<String>>,
}

impl Relay {
    /// Each connection takes the next of `cuts`; later ones are left alone.
    pub fn to(node: String, cuts: Vec<Cut>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let target = Arc::new(Mutex::new(node));
        let (node, mut cuts) = (Arc::clone(&target), cuts.into_iter());
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let address = node.lock().unwrap().replace("http://", "");
                let Ok(node) = TcpStream::connect(address) else { continue };
                let (up, down, how) = match cuts.next().unwrap_or(Cut::Reply(u64::MAX)) {
                    Cut::Request(bytes) => (bytes, u64::MAX, Shutdown::Both),
                    Cut::Reply(bytes) => (u64::MAX, bytes, Shutdown::Both),
                    Cut::RequestOnly(bytes) => (bytes, u64::MAX, Shutdown::Write),
                };
                pass(&client, &node, up, how);
                pass(&node, &client, down, Shutdown::Both);
            }
        });
        Self { url, target }
    }
}

fn pass(from: &TcpStream, to: &TcpStream, bytes: u64, how: Shutdown) {
    let (from, mut to) = (from.try_clone().unwrap(), to.try_clone().unwrap());
    thread::spawn(move || {
        // Either side may be gone already.
        let _ = io::copy(&mut from.take(bytes), &mut to);
        let _ = to.shutdown(how);
    });
}
