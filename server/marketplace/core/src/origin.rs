//! Where the current request came from: its operation, its actor, its kind of address and its trace.
//!
//! A listener runs each request in a [`scope`], and [`App`](crate::App) puts that origin into every
//! command, so use cases need not know about it. **Invariant**: an origin contains no address and
//! no name.

use std::cell::Cell;
use std::net::IpAddr;

use holdfast_engine::Command;
pub use holdfast_engine::command::Origin;

tokio::task_local! {
    static ORIGIN: Cell<Option<Origin>>;
}

/// Runs a request. The commands that it submits get this origin.
pub fn scope<F: Future>(origin: Origin, request: F) -> impl Future<Output = F::Output> {
    ORIGIN.scope(Cell::new(Some(origin)), request)
}

/// Gives the current request's origin to work that continues in a task of its own.
pub fn inherit<F: Future>(work: F) -> impl Future<Output = F::Output> {
    ORIGIN.scope(Cell::new(current()), work)
}

/// `None` outside a request.
pub fn current() -> Option<Origin> {
    ORIGIN.try_with(Cell::get).ok().flatten()
}

/// Names the operation and the actor of the current request, if its listener could not know them.
pub fn name(operation: OperationCode, actor: u128) {
    if let Some(origin) = current() {
        ORIGIN.with(|known| known.set(Some(Origin { door: operation.0, actor, ..origin })));
    }
}

/// Gives the current origin to a command that has none.
pub(crate) fn stamp(command: &mut Command) {
    if command.origin.is_none() {
        command.origin = current().map(Box::new);
    }
}

/// The number of an operation: a hash of its name, so that every build agrees without a table. The
/// highest bit marks an operator's call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct OperationCode(pub u32);

impl OperationCode {
    const OPERATOR: u32 = 1 << 31;

    /// Of the public operation with this `operationId`. Never 0, which means unknown.
    pub fn public(name: &str) -> Self {
        let [a, b, c, d, ..] = *blake3::hash(name.as_bytes()).as_bytes();
        Self((u32::from_le_bytes([a, b, c, d]) & !Self::OPERATOR).max(1))
    }

    /// Of a call on the operations listener.
    pub fn operator(name: &str) -> Self {
        Self(Self::public(name).0 | Self::OPERATOR)
    }

    pub fn is_operator(self) -> bool {
        self.0 & Self::OPERATOR != 0
    }
}

/// The kind of network that a client is in. The numbers are stored in the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AddressClass {
    Loopback = 1,
    /// A private or link-local network.
    Private = 2,
    Public = 3,
}

impl AddressClass {
    pub fn of(address: IpAddr) -> Self {
        match address.to_canonical() {
            address if address.is_loopback() => Self::Loopback,
            IpAddr::V4(v4) if v4.is_private() || v4.is_link_local() => Self::Private,
            IpAddr::V6(v6) if v6.is_unique_local() || v6.is_unicast_link_local() => Self::Private,
            _ => Self::Public,
        }
    }

    /// Reads [`Origin::address`].
    pub fn of_number(number: u8) -> Option<Self> {
        [Self::Loopback, Self::Private, Self::Public].into_iter().find(|it| *it as u8 == number)
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Loopback => "loopback",
            Self::Private => "private",
            Self::Public => "public",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_task_keeps_the_origin_after_its_request_has_ended() {
        let origin = Origin { door: 1, address: 2, trace: [3; 16], span: 4, actor: 5 };
        let [work] = scope(origin, async { [inherit(async { current() })] }).await;
        assert_eq!(current(), None);
        assert_eq!(tokio::spawn(work).await.unwrap(), Some(origin));
    }

    #[test]
    fn the_number_of_an_operation_never_changes() {
        // BLAKE3 of nothing begins with af 13 49 b9.
        assert_eq!(OperationCode::public(""), OperationCode(0x3949_13af));
        assert_eq!(OperationCode::operator(""), OperationCode(0xb949_13af));
    }

    #[test]
    fn addresses_of_both_families_have_a_class() {
        for (class, addresses) in [
            (AddressClass::Loopback, ["127.0.0.1", "::1", "::ffff:127.0.0.2"]),
            (AddressClass::Private, ["10.1.2.3", "fd00::1", "169.254.0.1"]),
            (AddressClass::Public, ["203.0.113.5", "2001:db8::1", "172.32.0.1"]),
        ] {
            assert_eq!(addresses.map(|text| AddressClass::of(text.parse().unwrap())), [class; 3]);
            assert_eq!(AddressClass::of_number(class as u8), Some(class));
        }
    }
}
