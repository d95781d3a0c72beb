//! Authentication: tokens, and the extractors by which doors choose their callers.
//!
//! It owns authentication over HTTP. The application defines principals and their permissions.

pub mod cache;
pub mod extract;
pub mod keys;
pub mod outside;

pub use extract::{Access, Admin, AnyPrincipal, Guest, Manager, MaybePrincipal, Partner};
pub use holdfast_app::principal::{Principal, Role, org_of, user_of};
pub use keys::Keys;
