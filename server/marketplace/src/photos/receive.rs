//! From the pieces of an uploaded file to the stored sizes of a photo.
//!
//! **Invariant:** a node has one uploaded file in memory at most. The others wait in files without
//! a name, which no crash leaves behind.

use std::fs;
use std::io::{self, Read, Seek};
use std::pin::pin;

use bytes::Bytes;
use futures_util::{Stream, TryStreamExt};
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::error::photo::PhotoError;
use holdfast_api_types::photo::Refusal;
use holdfast_images::pixels;
use tokio::io::AsyncWriteExt;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::Error;
use crate::photos::Media;
use crate::photos::album::{State, Stored};
use crate::photos::files::{self, Digest, Set};
use crate::photos::limits::PHOTO_RECEIVE_TIMEOUT;
use crate::registry::{Table, Transaction};

/// A whole file, as it was sent.
pub struct Received {
    file: fs::File,
    pub bytes: u64,
    pub digest: Digest,
}

/// The sizes of a photo: durable, but named by no record yet.
pub struct Made {
    set: Set,
    frame: (u32, u32),
    pub sent: Digest,
    stored: Stored,
}

impl Made {
    /// Keeps the files; returns the state of their photo.
    pub fn record(&self, transaction: &mut Transaction<'_>) -> State {
        transaction.put(self.set.id, &self.stored);
        State::Ready { set: self.set, frame: self.frame, sent: self.sent }
    }
}

impl Media {
    /// `None` as soon as the file has more than `most` bytes.
    pub(crate) async fn receive<E: Into<Error> + Send>(
        &self,
        pieces: impl Stream<Item = Result<Bytes, E>> + Send,
        most: u64,
    ) -> Result<Option<Received>, Error> {
        if self.app.reader().registry().count(Table::PhotoFiles as u8)
            >= self.app.capacity_of(Table::PhotoFiles)
        {
            return Err(PhotoError::Upload(ImportError::Full).into());
        }
        files::check_space(self.app.node()).map_err(on_disk)?;
        let dir = self.dir.clone();
        let file =
            spawn_blocking(|| fs::create_dir_all(&dir).and_then(|()| tempfile::tempfile_in(dir)));
        let file = file.await.map_err(io::Error::other).flatten().map_err(on_disk)?;
        let received = async {
            let mut pieces = pin!(pieces);
            let mut file = tokio::fs::File::from_std(file);
            let mut bytes = 0;
            let mut hasher = Box::new(blake3::Hasher::new());
            while let Some(piece) = pieces.try_next().await.map_err(Into::<Error>::into)? {
                bytes += piece.len() as u64;
                if bytes > most {
                    return Ok(None);
                }
                hasher.update(&piece);
                file.write_all(&piece).await.map_err(on_disk)?;
            }
            file.flush().await.map_err(on_disk)?;
            let digest = Digest::from(hasher.finalize());
            Ok(Some(Received { file: file.into_std().await, bytes, digest }))
        };
        let received = timeout(PHOTO_RECEIVE_TIMEOUT, received).await;
        received.map_err(|_| PhotoError::Upload(ImportError::TooSlow))?
    }

    /// Makes and stores the sizes, or says why the file is no photo.
    pub(crate) async fn process(&self, received: Received) -> Result<Result<Made, Refusal>, Error> {
        let Received { mut file, digest: sent, bytes } = received;
        let sizes = self.decoding.run(move || {
            let mut content = vec![0; bytes as usize];
            file.rewind()?;
            file.read_exact(&mut content)?;
            Ok(pixels::sizes_of(content))
        });
        let sizes = match sizes.await?.map_err(on_disk)? {
            Ok(sizes) => sizes,
            Err(why) => return Ok(Err(why)),
        };
        let set = Set { origin: self.origin, id: self.app.mint(0) };
        let stem = set.to_string();
        let frame = sizes.first().map_or((0, 0), |largest| largest.frame);
        let named =
            |it: pixels::Encoded| (it.format.name(&stem, it.frame.0, it.frame.1), it.content);
        let files: Vec<(String, Vec<u8>)> = sizes.into_iter().map(named).collect();
        let digests =
            files.iter().map(|(name, content)| (name.clone(), Digest::of(content))).collect();
        self.files.write(files, &mut Vec::new()).await.map_err(files::storage_error)?;
        let stored = Stored { digests, kept_until_ms: None };
        Ok(Ok(Made { set, frame, sent, stored }))
    }

    /// Deletes files that are known to have got no record, as far as possible; sweeps find the rest.
    pub(crate) async fn discard(&self, made: &Made) {
        self.files.discard(made.stored.digests.iter().map(|it| it.0.clone()).collect()).await;
    }
}

fn on_disk(error: io::Error) -> Error {
    files::storage_error(error.into())
}
