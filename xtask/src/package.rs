//! `./dev package`: a tarball and a Debian package with the same files, an SBOM, and checksums.

use std::collections::BTreeSet;
use std::env::consts::ARCH;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use xshell::{Shell, cmd};

use crate::stages::say;
use crate::{cargo, install, release};

const VERSION: &str = env!("CARGO_PKG_VERSION");

const COMPLETIONS: [(&str, &str); 3] = [
    ("bash", "share/bash-completion/completions/holdfast"),
    ("fish", "share/fish/vendor_completions.d/holdfast.fish"),
    ("zsh", "share/zsh/vendor-completions/_holdfast"),
];

pub fn run(sh: &Shell, arguments: &[String]) -> Result<()> {
    install::packages(sh, &[("dpkg-dev", "command -v dpkg-shlibdeps")])?;
    let binary = match arguments {
        [flag] if flag == "--quick" => cargo::quick_binary(sh)?,
        _ => cargo::given_binary_or(sh, arguments, release::dist_binary)?,
    };
    let version = cmd!(sh, "{binary} --version").read()?;
    ensure!(version.contains(&format!(" {VERSION} ")), "{version} is not version {VERSION}");
    // The times in the archives are the commit's, so that the same binary gives the same bytes.
    sh.set_var("SOURCE_DATE_EPOCH", cmd!(sh, "git log -1 --format=%ct").read()?);
    let sbom = format!("{:#}\n", sbom(sh)?);

    let output = cargo::target_dir(sh).join("package");
    sh.remove_path(&output)?;
    sh.write_file(output.join(format!("holdfast-{VERSION}.cdx.json")), &sbom)?;
    let work = sh.create_temp_dir()?;
    let _inside = sh.push_dir(work.path());
    let name = format!("holdfast-{VERSION}-{ARCH}-linux");
    lay_out(sh, &name, &binary, &sbom)?;
    tarball(sh, &name, &output)?;
    debian_package(sh, &name, &output)?;

    let _inside = sh.push_dir(&output);
    let files = sh.read_dir(".")?;
    let names = files.iter().filter_map(|file| file.file_name());
    let sums = cmd!(sh, "sha256sum {names...}").read()?;
    sh.write_file("SHA256SUMS", format!("{sums}\n"))?;
    say(&format!("{version} is in {}:\n{sums}", output.display()));
    Ok(())
}

/// Writes the files into `prefix`, as they are installed in `/usr/local` or `/usr`.
fn lay_out(sh: &Shell, prefix: &str, binary: &Path, sbom: &str) -> Result<()> {
    let root = crate::root();
    let _inside = sh.push_dir(sh.create_dir(prefix)?);
    cmd!(sh, "install -D {binary} bin/holdfast").quiet().run()?;
    // The line tables go, and the names of functions stay for backtraces.
    cmd!(sh, "strip --strip-debug bin/holdfast").quiet().run()?;
    cmd!(sh, "{binary} man share/man/man1").read()?;
    cmd!(sh, "gzip -9 --no-name --recursive share/man").quiet().run()?;
    for (shell, file) in COMPLETIONS {
        sh.write_file(file, cmd!(sh, "{binary} completions {shell}").output()?.stdout)?;
    }
    let unit = root.join("deploy/systemd/holdfast.service");
    sh.copy_file(unit, sh.create_dir("lib/systemd/system")?)?;
    let documents = sh.create_dir("share/doc/holdfast")?;
    sh.write_file(documents.join("sbom.cdx.json"), sbom)?;
    let reference = cmd!(sh, "{binary} config reference").output()?.stdout;
    sh.write_file(documents.join("holdfast.toml"), reference)?;
    for file in ["README.md", "CHANGELOG.md", "LICENSE"] {
        sh.copy_file(root.join(file), &documents)?;
    }
    sh.write_file(documents.join("copyright"), notices(sh)?)?;
    Ok(cmd!(sh, "chmod -R u=rwX,go=rX .").quiet().run()?)
}

/// NOTICE, followed by each file that it names.
fn notices(sh: &Shell) -> Result<String> {
    let notice = sh.read_file(crate::root().join("NOTICE"))?;
    let mut all = notice.clone();
    for file in notice.split_whitespace().filter(|word| crate::root().join(word).is_file()) {
        all += &format!("\n==> {file}\n\n{}", sh.read_file(crate::root().join(file))?);
    }
    Ok(all)
}

fn tarball(sh: &Shell, prefix: &str, output: &Path) -> Result<()> {
    let time = sh.var("SOURCE_DATE_EPOCH")?;
    cmd!(sh, "tar --sort=name --owner=0 --group=0 --numeric-owner --mtime=@{time}")
        .args(["-czf".as_ref(), output.join(format!("{prefix}.tar.gz")).as_os_str()])
        .arg(prefix)
        .quiet()
        .run()?;
    Ok(())
}

fn debian_package(sh: &Shell, prefix: &str, output: &Path) -> Result<()> {
    let shipped = crate::root().join("deploy/debian");
    sh.create_dir("root/DEBIAN")?;
    cmd!(sh, "mv {prefix} root/usr").quiet().run()?;
    let unit = "root/usr/lib/systemd/system/holdfast.service";
    sh.write_file(unit, sh.read_file(unit)?.replace("/usr/local/bin/", "/usr/bin/"))?;
    let configuration = "root/usr/share/doc/holdfast/holdfast.toml";
    cmd!(sh, "install -D -m 640 {configuration} root/etc/holdfast/holdfast.toml").quiet().run()?;
    sh.write_file("root/DEBIAN/conffiles", "/etc/holdfast/holdfast.toml\n")?;
    for script in ["postinst", "prerm"] {
        cmd!(sh, "install {shipped}/{script} root/DEBIAN").quiet().run()?;
    }
    // dpkg-shlibdeps wants to stand in a source package.
    sh.write_file("debian/control", "")?;
    let libraries = cmd!(sh, "dpkg-shlibdeps -O root/usr/bin/holdfast").ignore_stderr().read()?;
    let size = cmd!(sh, "du -sk --apparent-size root").read()?;
    let control = sh
        .read_file(shipped.join("control"))?
        .replace("@VERSION@", VERSION)
        .replace("@ARCHITECTURE@", &cmd!(sh, "dpkg --print-architecture").read()?)
        .replace("@LIBRARIES@", libraries.trim_start_matches("shlibs:Depends="))
        .replace("@SIZE@", size.split('\t').next().unwrap_or_default());
    sh.write_file("root/DEBIAN/control", control)?;
    cmd!(sh, "chmod 755 root root/DEBIAN").quiet().run()?;
    Ok(cmd!(sh, "dpkg-deb --root-owner-group --build root {output}")
        .quiet()
        .ignore_stdout()
        .run()?)
}

/// The crates that are linked into the binary, as CycloneDX 1.5.
fn sbom(sh: &Shell) -> Result<Value> {
    let tree = cmd!(sh, "cargo tree --locked -p holdfast-server -e normal,no-proc-macro")
        .args(["--prefix", "none", "--format", "{p}|{l}|"])
        .read()?;
    let crates: BTreeSet<&str> = tree.lines().map(|line| line.trim_end_matches(" (*)")).collect();
    let components = crates.into_iter().map(component).collect::<Result<Vec<_>>>()?;
    Ok(json!({
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": {"type": "application", "name": "holdfast", "version": VERSION}},
        "components": components,
    }))
}

/// Reads `name vVERSION [(path)]|licence|`.
fn component(line: &str) -> Result<Value> {
    let (name, rest) = line.split_once(" v").with_context(|| format!("no crate: {line}"))?;
    let version = rest.split([' ', '|']).next().unwrap_or_default();
    // Old crates write a slash where SPDX has OR.
    let licence = rest.rsplit('|').nth(1).unwrap_or_default().split('/').map(str::trim);
    Ok(json!({
        "type": "library",
        "name": name,
        "version": version,
        "purl": format!("pkg:cargo/{name}@{}", version.replace('+', "%2B")),
        "licenses": [{"expression": licence.collect::<Vec<_>>().join(" OR ")}],
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_component_has_a_package_url_and_an_spdx_expression() {
        let rocksdb = component("librocksdb-sys v0.19.0+11.8.1|MIT/Apache-2.0|").unwrap();
        assert_eq!(rocksdb["purl"], "pkg:cargo/librocksdb-sys@0.19.0%2B11.8.1");
        assert_eq!(rocksdb["licenses"][0]["expression"], "MIT OR Apache-2.0");
        let ours = component("holdfast-engine v0.2.0 (/a/b)|Apache-2.0|").unwrap();
        assert_eq!(ours["version"], "0.2.0");
    }
}
