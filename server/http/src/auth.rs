//! Authentication: tokens, and the extractors by which doors choose their callers.
//!
//! It owns authentication over HTTP. The application defines principals and their permissions.

pub mod extract;
pub mod outside;
pub mod permission;

pub use holdfast_api_types::principal::{Principal, Role, org_of, user_of};
pub use holdfast_marketplace::accounts::keys::{self, Keys};

pub use self::extract::{Access, Admin, AnyPrincipal, Guest, Manager, MaybePrincipal, Partner};
