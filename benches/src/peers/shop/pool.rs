//! A fixed number of connections, for which callers wait in order.

use std::ops::{Deref, DerefMut};
use std::sync::{Mutex, PoisonError};

use tokio::sync::{Semaphore, SemaphorePermit};

pub struct Pool<T> {
    idle: Mutex<Vec<T>>,
    turns: Semaphore,
}

/// A connection that returns to its pool when it is dropped.
pub struct Taken<'a, T> {
    pool: &'a Pool<T>,
    connection: Option<T>,
    _turn: SemaphorePermit<'a>,
}

impl<T> Pool<T> {
    pub async fn new(
        size: usize,
        connect: impl AsyncFn() -> anyhow::Result<T>,
    ) -> anyhow::Result<Self> {
        let mut idle = Vec::new();
        for _ in 0..size {
            idle.push(connect().await?);
        }
        Ok(Self { idle: Mutex::new(idle), turns: Semaphore::new(size) })
    }

    pub async fn take(&self) -> Taken<'_, T> {
        let turn = self.turns.acquire().await.expect("the semaphore is never closed");
        let connection = self.idle.lock().unwrap_or_else(PoisonError::into_inner).pop();
        Taken { pool: self, connection, _turn: turn }
    }
}

impl<T> Deref for Taken<'_, T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.connection.as_ref().expect("each turn has a connection")
    }
}

impl<T> DerefMut for Taken<'_, T> {
    fn deref_mut(&mut self) -> &mut T {
        self.connection.as_mut().expect("each turn has a connection")
    }
}

impl<T> Drop for Taken<'_, T> {
    fn drop(&mut self) {
        self.pool
            .idle
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .extend(self.connection.take());
    }
}
