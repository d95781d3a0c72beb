//! Authentication: tokens, and the extractors by which doors choose their callers.
//!
//! It owns authentication over HTTP. The application defines principals and their permissions.

pub mod extract;
pub mod outside;
pub mod permission;

pub use extract::{Access, Admin, AnyPrincipal, Guest, Manager, MaybePrincipal, Partner};
pub use holdfast_app::principal::{Principal, Role, org_of, user_of};
pub use holdfast_identity::keys::{self, Keys};
