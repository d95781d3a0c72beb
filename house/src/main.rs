//! Writes the generated pages. `./dev fix` runs it; a test only compares them.

use std::io;

use holdfast_house::{bounds, codes, configuration, limits, refusals, root};

fn main() -> io::Result<()> {
    let reference = std::fs::read_to_string(root().join(configuration::REFERENCE))?;
    std::fs::write(root().join("docs/configuration.md"), configuration::page(&reference))?;
    std::fs::write(root().join("docs/LIMITS.md"), bounds::page(&limits(&root())?))?;
    std::fs::write(root().join("docs/errors.md"), refusals::page(&codes(&root())?))
}
