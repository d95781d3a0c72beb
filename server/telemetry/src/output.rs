//! Writes log lines on a thread of their own.
//!
//! **Invariant:** whoever logs neither waits nor fails. A line that cannot be written is dropped and counted.

use std::io::{self, Write};
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread;

use crate::limits::{OUTPUT_FLUSH_WAIT_MAX, OUTPUT_LINES_QUEUED_MAX};

/// Each write is one line.
#[derive(Debug)]
pub struct Output(SyncSender<Message>);

enum Message {
    Line(Vec<u8>),
    /// Dropped when the earlier lines are written.
    Mark(SyncSender<()>),
}

impl Output {
    pub fn start(mut to: impl Write + Send + 'static) -> io::Result<Self> {
        let (queue, messages) = sync_channel(OUTPUT_LINES_QUEUED_MAX);
        thread::Builder::new().name("holdfast-output".into()).spawn(move || {
            for message in messages {
                match message {
                    Message::Line(line) => to.write_all(&line).unwrap_or_else(|_| count_dropped()),
                    Message::Mark(mark) => drop(mark),
                }
            }
        })?;
        Ok(Self(queue))
    }

    /// Waits a short time for the queued lines. Call it before the process ends.
    pub fn drain(&self) {
        let (mark, written) = sync_channel(0);
        if self.0.try_send(Message::Mark(mark)).is_ok() {
            let _ = written.recv_timeout(OUTPUT_FLUSH_WAIT_MAX);
        }
    }
}

impl Write for &Output {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.0.try_send(Message::Line(line.to_vec())).unwrap_or_else(|_| count_dropped());
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn count_dropped() {
    metrics::counter!("holdfast_output_lines_dropped_total").increment(1);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_that_nobody_reads_are_dropped_and_counted() {
        let metrics = crate::recorder::metrics();
        let (_unread, pipe) = io::pipe().unwrap();
        let mut output = &Output::start(pipe).unwrap();
        for _ in 0..2 * OUTPUT_LINES_QUEUED_MAX {
            output.write_all(&[b'x'; 1_000]).unwrap();
        }
        output.drain();
        let text = metrics.render();
        let dropped =
            text.lines().find_map(|it| it.strip_prefix("holdfast_output_lines_dropped_total "));
        assert!(dropped.unwrap().parse::<usize>().unwrap() > OUTPUT_LINES_QUEUED_MAX / 2);
    }
}
