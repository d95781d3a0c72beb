//! A world that takes any command, and is verified after each one.

use holdfast_engine::verify::Finding;
use holdfast_engine::{Able, Code, Command, Outcome, Verb, Verifier};

use crate::world::World;
use crate::world::traffic::Traffic;

/// Entries between two complete checks.
const WHOLE_EVERY: usize = 50;

pub struct Besieged {
    pub world: World,
    verifier: Verifier,
    pub traffic: Traffic,
    steps: usize,
}

impl Besieged {
    pub fn new() -> Self {
        let mut traffic = Traffic::default();
        let mut world = World::unborn();
        let founding = traffic.founding();
        world.apply(founding);
        let mut besieged = Self { world, verifier: Verifier::new(0), traffic, steps: 0 };
        besieged.look();
        besieged
    }

    fn look(&mut self) {
        let events = self.world.take_events();
        self.verifier.after(&self.world.writer, &events);
        self.steps += 1;
        if self.steps.is_multiple_of(WHOLE_EVERY) {
            self.verifier.check_all(&self.world.writer);
        }
        // Ignore guests' keys and the amounts in ledgers: the door is responsible for them, and
        // the engine stores what it gets.
        let found = self.verifier.findings().iter();
        let found = found.filter(|found| !["guest_keys", "ledgers"].contains(&found.part));
        assert_eq!(found.collect::<Vec<_>>(), Vec::<&Finding>::new());
    }

    /// Applies one command when nothing is due. Returns the code of its refusal, which must not
    /// have changed anything.
    pub fn send(&mut self, command: Command) -> Option<Code> {
        while !matches!(self.world.sweep(), Outcome::Swept { expired: 0 }) {}
        self.look();
        let before = self.world.writer.digest();
        let keyed = command.idempotency.is_some();
        let shown = format!("{command:?}");
        let outcome = self.world.apply(vec![command]).remove(0);
        self.look();
        let code = outcome.refusal().map(|refusal| refusal.code);
        assert_ne!(code, Some(Code::Invariant), "an impossible state: {shown}");
        // `PaymentDeclined` is a refusal that changes the hold.
        if code.is_some_and(|code| code != Code::PaymentDeclined) {
            let after = self.world.writer.digest();
            let changed: Vec<_> = after.differences(&before).map(|part| part.0).collect();
            // Answers and ended holds may leave memory at the end of any entry.
            let is_cooling = self.world.reader.has_cold_blocks();
            let expected = |part: &&str| match *part {
                "clock" => true,
                "keys" => keyed || is_cooling,
                "holds" => is_cooling,
                _ => false,
            };
            assert!(changed.iter().all(expected), "{code:?} changed {changed:?}: {shown}");
        }
        code
    }
}

/// A version that this build lacks gets no answer: the node stops applying.
pub fn is_answered(verb: &Verb) -> bool {
    match verb {
        Verb::SetVersion(set) => Able::default().has(set.of, set.version),
        _ => true,
    }
}
