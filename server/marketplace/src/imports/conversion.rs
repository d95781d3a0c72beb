//! Work on workbooks, which blocks a thread and needs a whole file in memory.
//!
//! **Invariant:** it runs off the async threads, and only a few pieces of it at a time, also when
//! those who asked for them have gone.

use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;

use crate::imports::limits::CONVERSIONS_MAX;

static TURNS: Semaphore = Semaphore::const_new(CONVERSIONS_MAX);

/// Waits for a turn, then gathers the input and converts it. `None` if `convert` has panicked.
pub async fn run<I: Send + 'static, T: Send + 'static, E>(
    input: impl Future<Output = Result<I, E>>,
    convert: impl FnOnce(I) -> T + Send + 'static,
) -> Result<Option<T>, E> {
    let turn = TURNS.acquire().await;
    let input = input.await?;
    let converted = spawn_blocking(move || {
        let _until_the_end = turn;
        convert(input)
    });
    Ok(converted.await.ok())
}
