//! The remote call with which a node asks for its place among the members.
//!
//! ```text
//! application | node u64 (0: none yet) | disk u128 | address | votes u8 | versions |
//! verdict     | 0, disk u128, seeds u64                  empty
//!             | 1, node u64                              member
//!             | 2, node u64, disk u128, address          ask the leader
//!             | 3, text                                  wait
//!             | 4, text                                  refused
//! ```

use bytes::{BufMut, Bytes};

use super::versions::Has;
use super::whole;
use crate::log::record::{Body, Damage, put_text};
use crate::member::Member;

/// A node's request to be a member. It is repeated until it is fulfilled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Application {
    pub node: u64,
    pub member: Member,
    /// Whether it asks to be a voter.
    pub votes: bool,
    pub versions: Has,
}

/// The answer to an application.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The answering node has no log either. With its disk, and a checksum of its seeds.
    Empty {
        disk: u128,
        seeds: u64,
    },
    /// The applicant's disk is a member under this id.
    Member(u64),
    AskLeader(u64, Member),
    /// Not now, for this reason.
    Wait(String),
    /// An operator must act.
    Refused(String),
}

impl Application {
    pub(super) fn put(&self, out: &mut Vec<u8>) {
        put_node(self.node, &self.member, out);
        out.push(u8::from(self.votes));
        self.versions.put(out);
    }

    pub(super) fn get(body: &mut Body<'_>) -> Result<Self, Damage> {
        let (node, member) = get_node(body)?;
        Ok(Self { node, member, votes: body.u8()? != 0, versions: Has::get(body)? })
    }
}

impl Verdict {
    pub fn write(&self) -> Bytes {
        let mut out = Vec::with_capacity(64);
        match self {
            Self::Empty { disk, seeds } => {
                out.push(0);
                out.put_u128_le(*disk);
                out.put_u64_le(*seeds);
            }
            Self::Member(node) => {
                out.push(1);
                out.put_u64_le(*node);
            }
            Self::AskLeader(node, member) => {
                out.push(2);
                put_node(*node, member, &mut out);
            }
            Self::Wait(why) => {
                out.push(3);
                put_text(why, &mut out);
            }
            Self::Refused(why) => {
                out.push(4);
                put_text(why, &mut out);
            }
        }
        out.into()
    }

    pub fn read(bytes: &[u8]) -> Result<Self, Damage> {
        whole(bytes, |body| {
            Ok(match body.u8()? {
                0 => Self::Empty { disk: body.u128()?, seeds: body.u64()? },
                1 => Self::Member(body.u64()?),
                2 => get_node(body).map(|(node, member)| Self::AskLeader(node, member))?,
                3 => Self::Wait(body.text()?),
                4 => Self::Refused(body.text()?),
                _ => return Err(Damage::Malformed),
            })
        })
    }
}

fn put_node(node: u64, member: &Member, out: &mut Vec<u8>) {
    out.put_u64_le(node);
    out.put_u128_le(member.disk);
    put_text(&member.address, out);
}

fn get_node(body: &mut Body<'_>) -> Result<(u64, Member), Damage> {
    Ok((body.u64()?, Member { disk: body.u128()?, address: body.text()? }))
}

#[cfg(test)]
mod tests {
    use holdfast_engine::Able;

    use super::*;
    use crate::network::remote_call::RemoteCall;

    #[test]
    fn applications_and_verdicts_read_back_and_cut_ones_do_not() {
        let member = Member { address: "n4:7400".into(), disk: 1 << 100 };
        let versions = Has::new(&Able::default(), true);
        let application = Application { node: 4, member: member.clone(), votes: true, versions };
        let call = RemoteCall::Apply(application);
        let bytes = call.write();
        assert_eq!(RemoteCall::read(&bytes), Ok(call));
        assert!((0..bytes.len()).all(|cut| RemoteCall::read(&bytes[..cut]).is_err()));
        for verdict in [
            Verdict::Empty { disk: 9, seeds: 7 },
            Verdict::Member(4),
            Verdict::AskLeader(2, member),
            Verdict::Wait("soon".into()),
            Verdict::Refused("never".into()),
        ] {
            let bytes = verdict.write();
            assert_eq!(Verdict::read(&bytes), Ok(verdict));
            assert!((0..bytes.len()).all(|cut| Verdict::read(&bytes[..cut]).is_err()));
        }
    }
}
