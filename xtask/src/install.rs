//! Installs what this machine lacks.
//!
//! Debian's packages go into the system. Everything else goes into a cache outside the clone, whose
//! `bin` is first on the PATH of every command.

use std::env;
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use anyhow::{Context, Result, ensure};
use xshell::{Shell, cmd};

use crate::stages::say;

/// A Debian package, and a shell command that succeeds if this machine has what the package brings.
pub type Package = (&'static str, &'static str);

/// bindgen needs libclang, not libclang-cpp. It looks in these places, among others.
const LIBCLANG: Package = (
    "libclang-dev",
    r#"test -n "$LIBCLANG_PATH" || test "$(uname)" = Darwin ||
    find -H $(${LLVM_CONFIG_PATH:-llvm-config} --libdir) $(echo "$LD_LIBRARY_PATH" | tr : ' ') \
        /usr/lib* /usr/local/lib* /usr/local/llvm* -maxdepth 3 \
        -name 'libclang.so*' -o -name 'libclang-[0-9]*.so*' | grep -q ."#,
);
pub const POSTGRES: Package = ("postgresql", "ls /usr/lib/postgresql/*/bin/initdb");
pub const PYTHON: Package = ("python3-venv", "python3 -c 'import ensurepip, venv'");
pub const NODE: Package = ("npm", "command -v npm");
pub const CURL: Package = ("curl", "command -v curl");
pub const JQ: Package = ("jq", "command -v jq");

/// A subcommand of cargo.
pub struct CargoTool {
    name: &'static str,
    version: &'static str,
    /// The version of conda-forge's build, which is preferred where micromamba is installed.
    conda: Option<&'static str>,
    /// The digest of a wheel with this version for x86-64, which saves minutes of compiling.
    wheel_sha256: Option<&'static str>,
}

pub const NEXTEST: CargoTool = CargoTool {
    name: "cargo-nextest",
    version: "0.9.148",
    conda: Some("0.9.132"),
    wheel_sha256: Some("76d7faec7ba7e1f15f888268761bb1449309b1eb801ec5cbe9c04a5685f42968"),
};
pub const DENY: CargoTool = CargoTool {
    name: "cargo-deny",
    version: "0.20.2",
    conda: Some("0.19.0"),
    wheel_sha256: Some("ae708f458c23ce1eecfd8f169befbb47424bdc21ecf0965e36db3b1d98400fee"),
};
pub const FUZZ: CargoTool =
    CargoTool { name: "cargo-fuzz", version: "0.13.2", conda: None, wheel_sha256: None };

pub fn cache() -> PathBuf {
    let named = env::var_os("XDG_CACHE_HOME").filter(|path| !path.is_empty()).map(PathBuf::from);
    let home = || env::home_dir().unwrap_or_default().join(".cache");
    named.unwrap_or_else(home).join("holdfast-dev")
}

/// Installs what every build needs, and sets the PATH.
pub fn prepare(sh: &Shell) -> Result<()> {
    let first = [cache().join("bin")];
    let rest = env::var_os("PATH").unwrap_or_default();
    sh.set_var("PATH", env::join_paths(first.into_iter().chain(env::split_paths(&rest)))?);
    // clang compiles RocksDB in half of GCC's time, which is not worth asking for a password.
    let is_first_build = !crate::cargo::target_dir(sh).join("debug").exists();
    let may_install = (is_first_build && is_root(sh)) || !succeeds(sh, LIBCLANG.1);
    if may_install && packages(sh, &[LIBCLANG, ("clang", "command -v clang++")]).is_ok() {
        return Ok(());
    }
    packages(sh, &[LIBCLANG])
}

/// Whether a shell command succeeds.
pub fn succeeds(sh: &Shell, script: &str) -> bool {
    cmd!(sh, "sh -c {script}").quiet().ignore_stdout().ignore_stderr().run().is_ok()
}

pub fn is_root(sh: &Shell) -> bool {
    succeeds(sh, "test $(id -u) = 0")
}

/// Installs those of the packages that are missing, in one go.
pub fn packages(sh: &Shell, wanted: &[Package]) -> Result<()> {
    // Stages run side by side, and apt-get refuses to run twice.
    static APT: Mutex<()> = Mutex::new(());
    let _one_at_a_time = APT.lock();
    let missing = wanted.iter().filter(|(_, probe)| !succeeds(sh, probe));
    apt_install(sh, &missing.map(|(name, _)| *name).collect::<Vec<_>>())
}

pub fn apt_install(sh: &Shell, names: &[&str]) -> Result<()> {
    if names.is_empty() {
        return Ok(());
    }
    let list = names.join(" ");
    let sudo = (!is_root(sh)).then_some("sudo");
    ensure!(
        succeeds(sh, "command -v apt-get") && (sudo.is_none() || succeeds(sh, "command -v sudo")),
        "this machine lacks {list} (names of Debian's packages), and they cannot be installed with \
         apt-get from here: have them installed, and run the command again"
    );
    say(&format!("this machine lacks {list}; installing with apt-get"));
    let apt = "DEBIAN_FRONTEND=noninteractive apt-get -y -qq --no-install-recommends".split(' ');
    let apt = &apt.collect::<Vec<_>>();
    cmd!(sh, "env {sudo...} env {apt...} update").quiet().run()?;
    Ok(cmd!(sh, "env {sudo...} env {apt...} install {names...}").quiet().ignore_stdout().run()?)
}

/// Unpacks a Debian package into the cache, with the libraries that this machine lacks. Installing
/// it would start a server.
pub fn unpacked(sh: &Shell, package: &str, programs: &[&str]) -> Result<()> {
    if programs.iter().all(|program| succeeds(sh, &format!("command -v {program}"))) {
        return Ok(());
    }
    let root = sh.create_dir(cache().join("unpacked").join(package))?;
    say(&format!("this machine lacks {package}; unpacking it into {}", root.display()));
    let work = sh.create_temp_dir()?;
    let work = work.path();
    let _inside = sh.push_dir(work);
    sh.create_dir("lists/partial")?;
    // With package lists of its own, apt needs no root.
    let user = cmd!(sh, "id -un").read()?;
    let apt = || {
        cmd!(sh, "apt-get -qq -o Dir::State::Lists={work}/lists -o Dir::Cache={work}")
            .args(["-o", &format!("APT::Sandbox::User={user}")])
            .quiet()
    };
    apt().arg("update").run()?;
    let plan = apt().args(["install", "--simulate", "--no-install-recommends", package]).read()?;
    let planned = plan.lines().filter_map(|line| line.strip_prefix("Inst ")?.split(' ').next());
    let libraries = planned.filter(|name| name.starts_with("lib") && !name.starts_with("libjs"));
    apt().args(["download", package]).args(libraries).run()?;
    for file in sh.read_dir(".")?.iter().filter(|file| file.extension() == Some("deb".as_ref())) {
        cmd!(sh, "dpkg-deb -x {file} {root}").quiet().run()?;
    }
    let root = root.display();
    for program in programs {
        let script = format!(
            "#!/bin/sh\nexport LD_LIBRARY_PATH='{root}/usr/lib/{}-linux-gnu'\n\
             PATH='{root}/usr/sbin:{root}/usr/bin' exec {program} \"$@\"\n",
            env::consts::ARCH
        );
        let path = cache().join("bin").join(program);
        sh.write_file(&path, script)?;
        make_executable(&path)?;
    }
    Ok(())
}

/// Installs a program from the Python package index.
pub fn python_program(sh: &Shell, program: &str, requirement: &str) -> Result<()> {
    let home = cache().join(requirement.replace("==", "-"));
    let installed = home.join("bin").join(program);
    if !installed.exists() {
        packages(sh, &[PYTHON])?;
        say(&format!("this machine lacks {requirement}; installing it into {}", home.display()));
        cmd!(sh, "python3 -m venv {home}").quiet().run()?;
        let pip = home.join("bin/pip");
        cmd!(sh, "{pip} install -q --disable-pip-version-check {requirement}").quiet().run()?;
    }
    put_on_path(sh, &installed)
}

pub fn cargo_tool(sh: &Shell, tool: &CargoTool) -> Result<()> {
    let CargoTool { name, version, conda, wheel_sha256 } = tool;
    if let Some(installed) = conda.and_then(|version| from_conda(sh, name, version, name)) {
        return put_on_path(sh, &installed);
    }
    let home = cache().join(format!("{name}-{version}"));
    let installed = home.join("bin").join(name);
    if !installed.exists() {
        say(&format!("this machine lacks {name} {version}; installing it into {}", home.display()));
        if wheel_sha256.is_none_or(|digest| from_wheel(sh, tool, digest, &installed).is_err()) {
            say("building it, which takes some minutes");
            cmd!(sh, "cargo install --locked --quiet --debug --version {version} --root {home}")
                .arg(name)
                .run()?;
        }
    }
    put_on_path(sh, &installed)
}

/// Whether this machine has helm now: conda-forge's build, or else its own.
pub fn helm(sh: &Shell) -> Result<bool> {
    if let Some(installed) = from_conda(sh, "kubernetes-helm", "4.2.0", "helm") {
        put_on_path(sh, &installed)?;
    }
    Ok(succeeds(sh, "command -v helm"))
}

/// `None` without micromamba, or if conda-forge has no build for this machine.
pub fn from_conda(sh: &Shell, name: &str, version: &str, program: &str) -> Option<PathBuf> {
    // Stages run side by side, and share micromamba's cache.
    static CONDA: Mutex<()> = Mutex::new(());
    let _one_at_a_time = CONDA.lock();
    let home = cache().join(format!("conda-{name}-{version}"));
    let installed = home.join("bin").join(program);
    if !installed.exists() {
        let create = cmd!(sh, "micromamba create -y -q -p {home} -c conda-forge {name}={version}");
        create.quiet().ignore_stdout().run().ok()?;
    }
    Some(installed)
}

fn from_wheel(sh: &Shell, tool: &CargoTool, digest: &str, installed: &Path) -> Result<()> {
    let CargoTool { name, version, .. } = tool;
    packages(sh, &[PYTHON])?;
    let work = sh.create_temp_dir()?;
    let _inside = sh.push_dir(work.path());
    let requirement = format!("astral-dev-toolchain-{name}=={version} --hash=sha256:{digest}");
    sh.write_file("requirements.txt", requirement)?;
    cmd!(sh, "python3 -m venv venv").quiet().run()?;
    let pip = work.path().join("venv/bin/pip");
    cmd!(sh, "{pip} install -q --disable-pip-version-check --only-binary :all: --require-hashes")
        .args(["-r", "requirements.txt"])
        .quiet()
        .run()?;
    Ok(cmd!(sh, "install -D venv/bin/{name} {installed}").quiet().run()?)
}

fn put_on_path(sh: &Shell, program: &Path) -> Result<()> {
    let name = program.file_name().context("a program has a name")?;
    let link = sh.create_dir(cache().join("bin"))?.join(name);
    if fs::read_link(&link).is_ok_and(|target| target == program) {
        return Ok(());
    }
    // It is absent, or leads to another version.
    let _ = fs::remove_file(&link);
    Ok(symlink(program, link)?)
}

fn make_executable(path: &Path) -> Result<()> {
    Ok(fs::set_permissions(path, fs::Permissions::from_mode(0o755))?)
}
