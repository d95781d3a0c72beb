//! Files in a directory of each node, and the questions by which nodes exchange them.
//!
//! **Invariant:** a photo is written only if a majority of the voters has synced all its files, and
//! a file is lost only if every member says that it has no intact copy.

use std::fs;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use bincode::{Decode, Encode};
use bytes::Bytes;
use futures_util::future::join_all;
use futures_util::stream::{FuturesUnordered, StreamExt};
use holdfast_engine::codec;
use holdfast_replication::{NoAnswer, Node, Question, Topic};
use tokio::task::spawn_blocking;

use super::{Digest, Error, Set, check_space};

/// Nodes of different builds exchange these: append only.
#[derive(Encode, Decode)]
enum Asked {
    Write(String, Vec<u8>),
    /// The answer is empty if the node lacks it.
    Read(String),
    Remove(Vec<String>),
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

    pub async fn write(&self, files: &[(String, Bytes)]) -> Result<(), Error> {
        let voters = self.node.questions().voters();
        let copies = join_all(voters.iter().map(|voter| self.write_at(*voter, files))).await;
        let failed: Vec<_> = copies.into_iter().filter_map(Result::err).collect();
        if voters.len() - failed.len() > voters.len() / 2 {
            return Ok(());
        }
        let few = || Error::Unavailable("there are too few voters".to_owned());
        Err(failed.into_iter().next().unwrap_or_else(few))
    }

    async fn write_at(&self, node: u64, files: &[(String, Bytes)]) -> Result<(), Error> {
        for (name, content) in files {
            self.ask(node, Asked::Write(name.clone(), content.to_vec())).await?;
        }
        Ok(())
    }

    /// Reads this node's copy, or else fetches and keeps another's.
    pub async fn read(&self, name: &str, digest: Digest) -> Result<Bytes, Error> {
        let read = |node| self.ask(node, Asked::Read(name.to_owned()));
        let mut why = match read(self.me).await {
            Ok(content) if Digest::of(&content) == digest => return Ok(content),
            Ok(_) => Error::Lost,
            Err(error) => error,
        };
        let others = self.node.questions().nodes().into_iter().filter(|node| *node != self.me);
        let mut answers: FuturesUnordered<_> = others.map(read).collect();
        while let Some(answer) = answers.next().await {
            match answer {
                Ok(content) if Digest::of(&content) == digest => {
                    // A full disk does not keep this node from serving.
                    let _ =
                        self.ask(self.me, Asked::Write(name.to_owned(), content.to_vec())).await;
                    return Ok(content);
                }
                Ok(_) => {}
                Err(error) => why = error,
            }
        }
        Err(why)
    }

    pub async fn discard(&self, names: Vec<String>) {
        let nodes = self.node.questions().nodes().into_iter();
        join_all(nodes.map(|node| self.ask(node, Asked::Remove(names.clone())))).await;
    }

    pub async fn remove(&self, name: &str) -> Result<(), Error> {
        self.ask(self.me, Asked::Remove(vec![name.to_owned()])).await.map(drop)
    }

    pub async fn list(&self) -> Result<Vec<String>, Error> {
        let listed = self.on_disk(|dir| {
            let name =
                |entry: io::Result<fs::DirEntry>| Ok(entry?.file_name().display().to_string());
            or_missing(fs::read_dir(dir).and_then(|entries| entries.map(name).collect()))
        });
        Ok(listed.await?)
    }

    /// Answers other nodes, one question at a time.
    pub async fn keep_answering(&self) {
        let mut questions = self.node.questions().listen(Topic::Photos);
        while let Some(Question { body, answer }) = questions.recv().await {
            let answered = match codec::decode(&body) {
                Ok(asked) => self.answer(asked).await,
                Err(error) => Err(io::Error::other(error)),
            };
            // The other node may have given up.
            let _ = answer.send(answered.map_err(|error| NoAnswer(error.to_string())));
        }
    }

    async fn ask(&self, node: u64, asked: Asked) -> Result<Bytes, Error> {
        if node == self.me {
            return Ok(self.answer(asked).await?);
        }
        let question = codec::encode(&asked).into();
        let answer = self.node.questions().ask(node, Topic::Photos, question).await;
        answer.map_err(|why| Error::Unavailable(format!("node {node}: {why}")))
    }

    async fn answer(&self, asked: Asked) -> io::Result<Bytes> {
        if let Asked::Write(..) = asked {
            check_space(&self.node)?;
        }
        let answered = self.on_disk(move |dir| {
            let path =
                |name: &str| Set::of(name).map(|_| dir.join(name)).ok_or(ErrorKind::InvalidInput);
            match asked {
                Asked::Read(name) => return Ok(or_missing(fs::read(path(&name)?))?.into()),
                Asked::Write(name, content) => write_synced(dir, &path(&name)?, &content)?,
                Asked::Remove(names) => {
                    names.iter().try_for_each(|it| or_missing(fs::remove_file(path(it)?)))?;
                }
            }
            Ok(Bytes::new())
        });
        answered.await
    }

    async fn on_disk<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Path) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let dir = self.dir.clone();
        spawn_blocking(move || work(&dir)).await.map_err(io::Error::other).flatten()
    }
}

/// Needs no rename: a torn file fails its digest, and a second write has the same bytes.
fn write_synced(dir: &Path, path: &Path, content: &[u8]) -> io::Result<()> {
    fs::create_dir_all(dir)?;
    let mut file = fs::File::options().write(true).create(true).truncate(false).open(path)?;
    file.write_all(content)?;
    file.set_len(content.len() as u64)?;
    file.sync_all()?;
    // The directory and the one above it may be new too.
    let dirs = [dir.to_owned(), dir.join(".."), dir.join("../..")];
    dirs.iter().try_for_each(|dir| fs::File::open(dir)?.sync_all())
}

/// Writes a file that has no digest: it appears whole or not at all. One writer at a time.
pub fn write_whole(path: &Path, content: &[u8]) -> io::Result<()> {
    let unfinished = path.with_file_name("unfinished");
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    let mut file = fs::File::create(&unfinished)?;
    file.write_all(content)?;
    file.sync_all()?;
    fs::rename(unfinished, path)
}

fn or_missing<T: Default>(result: io::Result<T>) -> io::Result<T> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(T::default()),
        result => result,
    }
}
