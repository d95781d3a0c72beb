//! Redis with the usual Lua script, with its append-only file synced always or every second.
//!
//! Owns a private server on a socket in a scratch directory, removed when dropped, and a minimal
//! RESP client.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{bail, ensure};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufStream};
use tokio::net::UnixStream;
use tokio::task::JoinSet;

use super::{Peer, Year};
use crate::dice::Dice;
use crate::report::Latencies;
use crate::stopwatch::{now, rate};

/// KEYS: idempotency key, nights of the room type, guest, hold, expiry index.
/// ARGV: hold, first night, first night after, rooms per night, expiry.
const SCRIPT: &str = "
    local known = redis.call('GET', KEYS[1])
    if known then return known end
    if redis.call('SCARD', KEYS[3]) >= 10 then return redis.error_reply('QUOTA') end
    for night = ARGV[2], ARGV[3] - 1 do
        local taken = tonumber(redis.call('HGET', KEYS[2], night) or '0')
        if taken >= tonumber(ARGV[4]) then return redis.error_reply('SHORT') end
    end
    for night = ARGV[2], ARGV[3] - 1 do redis.call('HINCRBY', KEYS[2], night, 1) end
    redis.call('HSET', KEYS[4], 'room', KEYS[2], 'from', ARGV[2], 'to', ARGV[3], 'guest', KEYS[3])
    redis.call('SADD', KEYS[3], ARGV[1])
    redis.call('ZADD', KEYS[5], ARGV[5], ARGV[1])
    redis.call('SET', KEYS[1], ARGV[1], 'EX', 86400)
    return ARGV[1]";

/// ARGV: room type, night, allotment and price, for each night. It checks nothing.
const WRITE_SCRIPT: &str = "
    for at = 1, #ARGV, 4 do
        redis.call('HSET', ARGV[at], ARGV[at + 1], ARGV[at + 2] .. ' ' .. ARGV[at + 3])
    end
    return 1";
/// With a call for each night, Redis is several times slower.
const NIGHTS_PER_CALL: usize = 100;

/// Nothing forks during a load: the file is never rewritten, and there are no snapshots.
/// A year of nights would otherwise be one packed list, which every access scans.
pub const SETTINGS: [&str; 3] =
    ["--appendonly yes", "--auto-aof-rewrite-percentage 0", "--hash-max-ziplist-entries 16"];

/// When the append-only file is synced.
#[derive(Debug, Clone, Copy)]
pub enum Sync {
    /// Before every answer.
    Always,
    /// Once a second: up to a second of answered holds is lost in a crash.
    EverySecond,
}

impl Sync {
    const fn option(self) -> &'static str {
        match self {
            Self::Always => "always",
            Self::EverySecond => "everysec",
        }
    }
}

/// A running server.
pub struct Redis {
    process: Child,
    dir: tempfile::TempDir,
}

/// The path of `redis-server`, from `REDIS_SERVER` or the PATH.
pub fn installed() -> Option<PathBuf> {
    if let Some(named) = std::env::var_os("REDIS_SERVER") {
        return Some(named.into());
    }
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path).map(|dir| dir.join("redis-server")).find(|file| file.exists())
}

/// `Redis 7.0.15` and the like.
pub fn version(program: &Path) -> anyhow::Result<String> {
    let said = String::from_utf8(Command::new(program).arg("--version").output()?.stdout)?;
    let number = said.split(' ').find_map(|word| word.strip_prefix("v="));
    Ok(format!("Redis {}", number.unwrap_or("of unknown version")))
}

impl Redis {
    pub async fn start(program: &Path, scratch: &Path, sync: Sync) -> anyhow::Result<Self> {
        let dir = tempfile::tempdir_in(scratch)?;
        let socket = dir.path().join("socket");
        let process = Command::new(program)
            .current_dir(dir.path())
            .args(SETTINGS.iter().flat_map(|setting| setting.split(' ')))
            .args(["--save", "", "--appendfsync", sync.option()])
            .args(["--port", "0", "--daemonize", "no", "--unixsocket"])
            .arg(&socket)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .spawn()?;
        let redis = Self { process, dir };
        let until = now() + Duration::from_secs(20);
        // The socket appears when the server listens; there is nothing else to wait for.
        while UnixStream::connect(&socket).await.is_err() {
            ensure!(now() < until, "redis-server did not listen within 20 s");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        Ok(redis)
    }

    /// Writes a year without waiting for answers in between.
    pub async fn write(&self, year: Year) -> anyhow::Result<Duration> {
        let mut stream = BufStream::new(UnixStream::connect(self.dir.path().join("socket")).await?);
        let script = ask(&mut stream, &["SCRIPT", "LOAD", WRITE_SCRIPT]).await?;
        let call = |rows: &[[String; 4]]| {
            let values = rows.as_flattened().iter().map(String::as_str);
            request(&["EVALSHA", &script, "0"].into_iter().chain(values).collect::<Vec<_>>())
        };
        let calls: Vec<_> = Vec::from_iter(year.rows()).chunks(NIGHTS_PER_CALL).map(call).collect();
        // Each answer is `:1` and the end of a line.
        let (mut answers, calls) = (vec![0; calls.len() * 4], calls.concat());
        let ((mut reader, mut writer), start) = (stream.into_inner().into_split(), now());
        tokio::try_join!(writer.write_all(calls.as_bytes()), reader.read_exact(&mut answers))?;
        let time = start.elapsed();
        ensure!(answers.chunks(4).all(|answer| answer[0] == b':'), "redis refused a night");
        Ok(time)
    }

    /// Holds from this many connections, each waiting for its answer before it continues.
    pub async fn load(
        &self,
        room_types: u32,
        nights: u32,
        connections: u64,
        time: Duration,
    ) -> anyhow::Result<Peer> {
        let socket = self.dir.path().join("socket");
        let mut callers = Vec::new();
        for nth in 0..connections {
            let mut stream = BufStream::new(UnixStream::connect(&socket).await?);
            let script = ask(&mut stream, &["SCRIPT", "LOAD", SCRIPT]).await?;
            callers.push(Caller { stream, script, room_types, nights, dice: Dice::new(nth) });
        }
        let start = now();
        let until = start + time;
        let mut tasks = JoinSet::new();
        for caller in callers {
            tasks.spawn(caller.run(until));
        }
        let mut latencies = Latencies::new();
        while let Some(done) = tasks.join_next().await {
            latencies.add(&done??);
        }
        Ok(Peer { rate: rate(latencies.count(), start.elapsed()), latencies })
    }
}

impl Drop for Redis {
    fn drop(&mut self) {
        // Ignore an error: it may already have ended.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

struct Caller {
    stream: BufStream<UnixStream>,
    script: String,
    room_types: u32,
    nights: u32,
    dice: Dice,
}

impl Caller {
    async fn run(mut self, until: Instant) -> anyhow::Result<Latencies> {
        let mut latencies = Latencies::new();
        let mut start = now();
        while start < until {
            let dice = &mut self.dice;
            let nights = 1 + dice.below(4);
            let from = dice.below(self.nights - nights);
            let hold = format!("{:032x}", dice.wide());
            let key = format!("key:{:032x}", dice.wide());
            let room = format!("room:{}", dice.below(self.room_types));
            let guest = format!("guest:{:016x}", dice.next());
            let hold_key = format!("hold:{hold}");
            let (first, end) = (from.to_string(), (from + nights).to_string());
            ask(
                &mut self.stream,
                &[
                    "EVALSHA",
                    &self.script,
                    "5",
                    &key,
                    &room,
                    &guest,
                    &hold_key,
                    "expiry",
                    &hold,
                    &first,
                    &end,
                    "400",
                    "1798762500",
                ],
            )
            .await?;
            let done = now();
            latencies.record(done - start);
            start = done;
        }
        Ok(latencies)
    }
}

fn request(words: &[&str]) -> String {
    let each = words.iter().map(|word| format!("${}\r\n{word}\r\n", word.len()));
    format!("*{}\r\n{}", words.len(), each.collect::<String>())
}

/// One command and its reply, which must be a bulk string.
async fn ask(stream: &mut BufStream<UnixStream>, words: &[&str]) -> anyhow::Result<String> {
    stream.write_all(request(words).as_bytes()).await?;
    stream.flush().await?;
    let mut line = String::new();
    stream.read_line(&mut line).await?;
    let Some(length) = line.trim_end().strip_prefix('$') else { bail!("redis answered {line:?}") };
    let mut bytes = vec![0; length.parse::<usize>()? + 2];
    stream.read_exact(&mut bytes).await?;
    bytes.truncate(bytes.len() - 2);
    Ok(String::from_utf8(bytes)?)
}
