//! Makes `docs/reference/configuration.md` from the file that `holdfast config reference` prints.

/// That file, relative to the workspace's root.
pub const REFERENCE: &str = "server/src/config/reference.toml";

#[must_use]
pub fn page(reference: &str) -> String {
    format!(
        "# Configuration\n\nThis is the output of `holdfast config reference`. `./dev fix` copies it \
         from `{REFERENCE}`.\n\n```toml\n{reference}```\n"
    )
}
