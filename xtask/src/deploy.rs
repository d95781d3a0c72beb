//! `./dev image` and `./dev load`: trials of what `deploy/` ships.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use crate::install::{self, CURL, JQ, Package};
use crate::stages::stage;
use crate::{cargo, drill};

const CONTAINER_TOOLS: [Package; 10] = [
    ("buildah", "command -v buildah"),
    ("podman", "command -v podman"),
    ("runc", "command -v runc"),
    ("mmdebstrap", "command -v mmdebstrap"),
    ("iptables", "command -v iptables"),
    ("iproute2", "command -v ip"),
    ("netavark", "test -x /usr/lib/podman/netavark"),
    ("aardvark-dns", "test -x /usr/lib/podman/aardvark-dns"),
    CURL,
    JQ,
];

pub fn image(sh: &Shell, arguments: &[String]) -> Result<()> {
    ensure!(
        install::is_root(sh),
        "containers on a network of their own need root: run `sudo {} image`",
        std::env::current_exe()?.display()
    );
    // Without a binary, the image's own first stage compiles one.
    let binary = cargo::given_binary_or(sh, arguments, |_| Ok("".into()))?;
    install::packages(sh, &CONTAINER_TOOLS)?;
    install::python_program(sh, "podman-compose", "podman-compose==1.6.0")?;
    drill::install_servers(sh)?;
    let step = &crate::root().join("deploy/trial/step.sh");
    let week = cargo::target_dir(sh).join("week.md");
    stage("stand-ins for a registry's images", || Ok(cmd!(sh, "{step} stand_ins").run()?))?;
    stage("building the image", || Ok(cmd!(sh, "{step} build {binary}").run()?))?;
    stage("one container", || Ok(cmd!(sh, "{step} alone").run()?))?;
    stage("an earlier release's volumes", || Ok(cmd!(sh, "{step} files").run()?))?;
    stage("an operator's week", || Ok(cmd!(sh, "{step} week {week}").run()?))
}

pub fn load(sh: &Shell, arguments: &[String]) -> Result<()> {
    let (url, binary) = match arguments {
        // The binary only signs the guests' tokens.
        [flag, url, rest @ ..] if flag == "--url" => {
            (Some(url), cargo::given_binary_or(sh, rest, cargo::demo_binary)?)
        }
        _ => (None, cargo::given_binary_or(sh, arguments, cargo::release_binary)?),
    };
    install::packages(sh, &[CURL, JQ])?;
    install::python_program(sh, "locust", "locust==2.48.0")?;
    let script = crate::root().join("deploy/load/run.sh");
    stage("load", || Ok(cmd!(sh, "{script} {binary} {url...}").run()?))
}
