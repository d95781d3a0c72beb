//! Commands that wait for others of their thread, and what ends the wait.

use super::*;
use crate::proposer::queue::Announcement;

fn push(queue: &Arc<Queue>, number: u128) -> Option<Announcement> {
    let item = Item::one(part(add_partner(number)), None, oneshot::channel().0);
    queue.push_quietly(item).expect("queued")
}

#[tokio::test]
async fn commands_before_an_announcement_share_one_entry() {
    let mut bench = Bench::start().await;
    for first in [1, 3] {
        let announcement = push(&bench.queue, first);
        bench.no_proposal().await;
        assert!(push(&bench.queue, first + 1).is_none());
        drop(announcement);
        assert_eq!(numbers(&bench.proposal().await), [first, first + 1]);
    }
}

#[tokio::test]
async fn a_busy_thread_does_not_delay_the_commands_of_another() {
    let mut bench = Bench::start().await;
    let _not_yet = push(&bench.queue, 1);
    std::thread::scope(|scope| drop(scope.spawn(|| assert!(push(&bench.queue, 2).is_some()))));
    assert_eq!(numbers(&bench.proposal().await), [1, 2]);
}

#[tokio::test]
async fn a_closed_queue_proposes_what_was_not_announced() {
    let mut bench = Bench::start().await;
    let _never = push(&bench.queue, 1);
    bench.queue.close();
    assert_eq!(numbers(&bench.proposal().await), [1]);
}
