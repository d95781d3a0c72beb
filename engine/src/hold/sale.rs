//! How a stay was sold: its channel, and whether it is complimentary.
//!
//! **Invariant**: only a partner or an admin says either; the stays of guests and agents are paid.

use crate::stored;

use crate::command::Principal;
use crate::limits::CHANNEL_BYTES_MAX;
use crate::quote::Discount;

/// What a partner or an admin says about a stay. The default says nothing.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Sale {
    /// See [`Sale::is_channel`]. `None` for [`Sale::usual_channel`].
    pub channel: Option<String>,
    /// Every night is free of charge, also those that a change adds.
    pub complimentary: bool,
    /// It passes closures and rules about the stay. Needs [`crate::Feature::Rooms`].
    pub overrides: bool,
}

stored!(Sale { channel } tagged { 1 => overrides } { complimentary });

impl Sale {
    /// What a complimentary stay takes off its price.
    pub const DISCOUNT: Discount = Discount::PercentBp(10_000);

    /// The channel of a stay that names none, by who made it.
    #[must_use]
    pub const fn usual_channel(principal: Principal) -> &'static str {
        match principal {
            Principal::Guest(_) => "direct",
            Principal::Agent(_) => "agent",
            Principal::Partner(_) | Principal::Admin(_) => "partner",
        }
    }

    /// Whether it has 1 to 32 lower-case letters, digits and underscores.
    #[must_use]
    pub fn is_channel(text: &str) -> bool {
        (1..=CHANNEL_BYTES_MAX).contains(&text.len())
            && text.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'_'))
    }

    /// As commands and terms keep it: `None` if it says only what is usual for the principal.
    #[must_use]
    pub fn unless_usual(mut self, principal: Principal) -> Option<Box<Self>> {
        self.channel.take_if(|channel| channel == Self::usual_channel(principal));
        (self != Self::default()).then(|| Box::new(self))
    }
}
