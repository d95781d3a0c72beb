//! Block requests and replies.

use holdfast_engine::Night;
use holdfast_engine::block::Status;
use holdfast_engine::codec::Encode;
use holdfast_engine::ids::RoomTypeId;
use holdfast_engine::limits::{BLOCK_LINES_MAX, LINE_QUANTITY_MAX};
use holdfast_engine::stay::Stay;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::check::Check;
use super::stay::check_night;
use super::text::check_line;
use crate::message;
use crate::problem::Problem;
use crate::variants::same_variants;

/// Whether the block takes rooms out of sale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum BlockKind {
    /// Not confirmed: the rooms stay on sale.
    Tentative,
    /// The rooms are out of sale.
    Definite,
}

/// The status of a block.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum BlockStatus {
    /// Not confirmed: the rooms stay on sale.
    Tentative,
    /// The remaining rooms are out of sale.
    Definite,
    /// The remaining rooms are back on sale.
    Released,
}

same_variants!(BlockStatus, Status: Tentative, Definite, Released);

/// A number of rooms of one type on every night.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BlockLineBody {
    pub room_type_id: String,
    #[schema(minimum = 1, maximum = 1_000)]
    pub rooms: u16,
}

/// Rooms for a group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BlockBody {
    #[schema(example = "Wedding")]
    pub name: String,
    #[schema(format = Date)]
    pub from: String,
    /// Like a check-out date: the last night is the one before.
    #[schema(format = Date)]
    pub to: String,
    /// 1 to 16 lines, each with a different room type.
    #[schema(min_items = 1, max_items = 16)]
    pub lines: Vec<BlockLineBody>,
    pub status: BlockKind,
    /// At the start of this day, local to the hotel, the remaining rooms go back on sale.
    #[schema(format = Date)]
    pub release_at: Option<String>,
}

/// Changes of a block; fields that are left out do not change.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BlockPatch {
    pub name: Option<String>,
    pub from: Option<String>,
    pub to: Option<String>,
    /// The new list of all lines, 1 to 16, each with a different room type.
    #[schema(min_items = 1, max_items = 16)]
    pub lines: Option<Vec<BlockLineBody>>,
    pub status: Option<BlockKind>,
    /// `null` to disable the automatic release.
    #[serde(default, deserialize_with = "super::nullable")]
    #[schema(value_type = Option<String>, format = Date)]
    pub release_at: Option<Option<String>>,
}

impl BlockPatch {
    /// The whole body: what is left out comes from `block`.
    pub fn applied_to(self, block: BlockView, is_definite: bool) -> BlockBody {
        let status = if is_definite { BlockKind::Definite } else { BlockKind::Tentative };
        let lines = block.lines.into_iter();
        let lines =
            lines.map(|it| BlockLineBody { room_type_id: it.room_type_id, rooms: it.rooms });
        BlockBody {
            name: self.name.unwrap_or(block.name),
            from: self.from.unwrap_or(block.from),
            to: self.to.unwrap_or(block.to),
            lines: self.lines.unwrap_or_else(|| lines.collect()),
            status: self.status.unwrap_or(status),
            release_at: self.release_at.unwrap_or(block.release_at),
        }
    }
}

impl BlockBody {
    pub fn check(&self) -> Result<BlockFields, Problem> {
        let mut check = Check::new();
        if !(1..=BLOCK_LINES_MAX).contains(&self.lines.len()) {
            let detail = message!("must have 1 to {most} lines", most = BLOCK_LINES_MAX);
            check.fault("/lines", "list.length", detail);
        }
        for (at, line) in self.lines.iter().enumerate() {
            check.range(&format!("/lines/{at}/rooms"), line.rooms, 1..=LINE_QUANTITY_MAX);
            if self.lines.iter().take(at).any(|other| other.room_type_id == line.room_type_id) {
                let pointer = format!("/lines/{at}/room_type_id");
                check.fault(&pointer, "list.duplicate", "each room type may appear only once");
            }
        }
        let fields = BlockFields {
            name: check_line("/name", &self.name, 1..=200, &mut check),
            stay: Stay {
                check_in: check_night("/from", &self.from, &mut check),
                check_out: check_night("/to", &self.to, &mut check),
            },
            lines: self
                .lines
                .iter()
                .map(|line| (line.room_type_id.parse().ok(), line.rooms))
                .collect(),
            definite: self.status == BlockKind::Definite,
            release_on: self
                .release_at
                .as_ref()
                .map(|text| check_night("/release_at", text, &mut check)),
        };
        check.finish()?;
        Ok(fields)
    }
}

/// One room type on one night.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BlockNight {
    #[schema(format = Date)]
    pub night: String,
    /// Remaining rooms, reserved for the group.
    pub blocked: u32,
    /// Rooms in holds and bookings from the block.
    pub picked_up: u32,
}

/// One room type of a block, night by night.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BlockLineView {
    pub room_type_id: String,
    pub rooms: u16,
    pub nights: Vec<BlockNight>,
}

/// A block.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BlockView {
    #[schema(example = "blk_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub hotel_id: String,
    pub name: String,
    #[schema(format = Date)]
    pub from: String,
    #[schema(format = Date)]
    pub to: String,
    pub lines: Vec<BlockLineView>,
    pub status: BlockStatus,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = Date)]
    pub release_at: Option<String>,
    #[schema(format = DateTime)]
    pub created_at: String,
    pub version: u32,
}

/// The data of a block that a partner sets, with unresolved room type ids.
#[derive(Debug, Clone)]
pub struct BlockFields {
    pub name: String,
    pub stay: Stay,
    /// Number of rooms by room type. `None` if the text is not a valid id.
    pub lines: Vec<(Option<RoomTypeId>, u16)>,
    /// Whether its rooms are out of sale.
    pub definite: bool,
    pub release_on: Option<Night>,
}

impl BlockFields {
    /// The meaning of the request, independent of the order of room types; equal if and only if two
    /// requests ask for the same.
    pub fn meaning(&self) -> impl Encode + use<> {
        let mut lines = self.lines.clone();
        lines.sort_unstable();
        (self.name.clone(), self.stay, self.definite, self.release_on, lines)
    }
}
