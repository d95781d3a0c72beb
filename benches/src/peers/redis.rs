//! Redis or Valkey with Lua scripts, over TCP, with its append-only file synced before every answer.
//!
//! Owns a private server in a scratch directory, removed when dropped, and a minimal RESP client.

use std::io::Write as _;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufStream};
use tokio::net::TcpStream;
use tokio::task::JoinSet;

use super::{EXPIRY_S, ROOM_TYPES, ROOMS, Shape, Stay, Work, Year};
use crate::child::free_addresses;
use crate::cpu_time::CpuTime;
use crate::dice::Dice;
use crate::http_load::Pacer;
use crate::machine::field;
use crate::report::Latencies;
use crate::rounds::Sample;
use crate::stopwatch::now;

const HOLD_SCRIPT: &str = include_str!("redis/hold.lua");
const CONFIRM_SCRIPT: &str = include_str!("redis/confirm.lua");
const SWEEP_SCRIPT: &str = include_str!("redis/sweep.lua");
/// The pause after a sweep that has left no expired hold.
const SWEEP_EVERY: Duration = Duration::from_millis(10);
/// Lua takes fewer than 8,000 arguments.
const SWEEP_MAX: usize = 7_000;
/// What a hold and its confirmation answer if they succeed.
const DONE: &[u8] = b":1\r\n";

/// ARGV: room types, nights, rooms.
const STOCK_SCRIPT: &str = "
    local year = string.rep(struct.pack('<I4I4I4I4', ARGV[3], 150000, 0, 0), ARGV[2])
    for room_type = 0, ARGV[1] - 1 do redis.call('SET', string.format('r%04d', room_type), year) end
    return 'stocked'";

/// ARGV: room types. Returns holds and bookings together, expiries, held nights and sold nights.
const TOTALS_SCRIPT: &str = "
    local held, sold = 0, 0
    for room_type = 0, ARGV[1] - 1 do
        local year = redis.call('GET', string.format('r%04d', room_type))
        for at = 9, #year, 16 do
            local more_held, more_sold = struct.unpack('<I4I4', year, at)
            held, sold = held + more_held, sold + more_sold
        end
    end
    local records = redis.call('DBSIZE') - ARGV[1] - redis.call('EXISTS', 'expiry')
    return table.concat({records, redis.call('ZCARD', 'expiry'), held, sold}, ' ')";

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
pub const SETTINGS: &str = "--appendonly yes --appendfsync always \
    --auto-aof-rewrite-percentage 0 --hash-max-ziplist-entries 16";

/// A running server.
pub struct Redis {
    pub process: Child,
    pub address: SocketAddr,
    _dir: tempfile::TempDir,
}

/// The server of "Redis" or "Valkey", from `REDIS_SERVER` or `VALKEY_SERVER`, or else the PATH.
pub fn installed(name: &str) -> Option<PathBuf> {
    if let Some(named) = std::env::var_os(format!("{}_SERVER", name.to_uppercase())) {
        return Some(named.into());
    }
    let program = format!("{}-server", name.to_lowercase());
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path).map(|dir| dir.join(&program)).find(|file| file.exists())
}

/// `7.0.15` and the like.
pub fn version(program: &Path) -> anyhow::Result<String> {
    let said = String::from_utf8(Command::new(program).arg("--version").output()?.stdout)?;
    let number = said.split(' ').find_map(|word| word.strip_prefix("v="));
    Ok(number.unwrap_or("of unknown version").to_owned())
}

impl Redis {
    pub async fn start(program: &Path, scratch: &Path, settings: &str) -> anyhow::Result<Self> {
        let dir = tempfile::tempdir_in(scratch)?;
        let address = free_addresses(1)?[0];
        let process = Command::new(program)
            .current_dir(dir.path())
            .args(settings.split(' '))
            .args(["--save", "", "--bind", "127.0.0.1", "--port", &address.port().to_string()])
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .spawn()?;
        let redis = Self { process, address, _dir: dir };
        let until = now() + Duration::from_secs(20);
        while redis.connect().await.is_err() {
            ensure!(now() < until, "{} did not listen within 20 s", program.display());
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        Ok(redis)
    }

    async fn connect(&self) -> std::io::Result<TcpStream> {
        let stream = TcpStream::connect(self.address).await?;
        stream.set_nodelay(true)?;
        Ok(stream)
    }

    /// Of all reads since its start.
    pub async fn share_of_hits(&self) -> anyhow::Result<f64> {
        let stats = ask(&mut BufStream::new(self.connect().await?), &["INFO", "stats"]).await?;
        let hits: f64 = field(&stats, "keyspace_hits").parse()?;
        Ok(hits / (hits + field(&stats, "keyspace_misses").parse::<f64>()?))
    }

    /// Writes a year without waiting for answers in between.
    pub async fn write(&self, year: Year) -> anyhow::Result<Duration> {
        let mut stream = BufStream::new(self.connect().await?);
        let script = ask(&mut stream, &["SCRIPT", "LOAD", WRITE_SCRIPT]).await?;
        let call = |rows: &[[String; 4]]| {
            let values = rows.as_flattened().iter().map(String::as_str);
            request(&["EVALSHA", &script, "0"].into_iter().chain(values).collect::<Vec<_>>())
        };
        let calls: Vec<_> = Vec::from_iter(year.rows()).chunks(NIGHTS_PER_CALL).map(call).collect();
        // Each answer is `:1` and the end of a line.
        let (mut answers, calls) = (vec![0; calls.len() * 4], calls.concat());
        let ((mut reader, mut writer), start) = (stream.into_inner().into_split(), now());
        tokio::try_join!(writer.write_all(&calls), reader.read_exact(&mut answers))?;
        let time = start.elapsed();
        ensure!(answers.chunks(4).all(|answer| answer[0] == b':'), "redis refused a night");
        Ok(time)
    }

    /// One load on a new server. Fails unless it has stored exactly what it has answered.
    pub async fn load(&self, work: Work, shape: Shape, time: Duration) -> anyhow::Result<Sample> {
        let mut control = BufStream::new(self.connect().await?);
        let [room_types, year, rooms] = [ROOM_TYPES, Year::NIGHTS, ROOMS].map(|it| it.to_string());
        ask(&mut control, &["EVAL", STOCK_SCRIPT, "0", &room_types, &year, &rooms]).await?;
        let hold = ask(&mut control, &["SCRIPT", "LOAD", HOLD_SCRIPT]).await?;
        let confirm = ask(&mut control, &["SCRIPT", "LOAD", CONFIRM_SCRIPT]).await?;
        let sweep = ask(&mut control, &["SCRIPT", "LOAD", SWEEP_SCRIPT]).await?;
        let mut callers = Vec::new();
        for number in 0..shape.connections as u64 {
            let confirm = (work == Work::Book).then(|| confirm.clone());
            let stream = self.connect().await?;
            callers.push(Caller { stream, number, hold: hold.clone(), confirm });
        }
        let before = CpuTime::of(self.process.id());
        let start = now();
        let mut tasks = JoinSet::new();
        let pacer = Pacer::new(shape.pace, start, start + time);
        for caller in callers {
            tasks.spawn(caller.run(shape.depth, pacer.clone(), start));
        }
        // A sweep has one turn for each of the callers', and must keep up with them.
        let most = SWEEP_MAX.min(2 * shape.connections * shape.depth).to_string();
        let (mut expired, mut freed) = (0, 0);
        while work == Work::Hold && start.elapsed() < time {
            let at = score(start.elapsed()).to_string();
            let swept = ask(&mut control, &["EVALSHA", &sweep, "0", &at, &most]).await?;
            let (holds, nights) = swept.split_once(' ').context("a sweep gave no numbers")?;
            expired += holds.parse::<u64>()?;
            freed += nights.parse::<u64>()?;
            if holds != most {
                tokio::time::sleep(SWEEP_EVERY).await;
            }
        }
        let mut count = 0;
        let mut nights = 0;
        let mut latencies = Latencies::new();
        for result in tasks.join_all().await {
            let (more_stays, more_nights, more_latencies) = result?;
            latencies.add(&more_latencies);
            count += more_stays;
            nights += more_nights;
        }
        let time = start.elapsed();
        let cpu = CpuTime::of(self.process.id()).since(&before);
        let live = count - expired;
        let expected = match work {
            Work::Hold => format!("{live} {live} {} 0", nights - freed),
            Work::Book => format!("{count} 0 0 {nights}"),
        };
        let stored = ask(&mut control, &["EVAL", TOTALS_SCRIPT, "0", &room_types]).await?;
        ensure!(stored == expected, "the totals of Redis are {stored}, not {expected}");
        Ok(Sample { count, time, cpu, p99: Some(latencies.at(0.99)), ..Sample::default() })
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
    stream: TcpStream,
    /// Below 256; the first part of the ids that it makes.
    number: u64,
    /// The digests of the scripts.
    hold: String,
    confirm: Option<String>,
}

impl Caller {
    /// Returns its stays, their nights and the latencies of its pipelines. It names its holds, so that a confirmation can follow
    /// in the same pipeline. All values have a fixed width, and so a known length.
    async fn run(
        mut self,
        depth: usize,
        pacer: Pacer,
        begun: Instant,
    ) -> anyhow::Result<(u64, u64, Latencies)> {
        let mut latencies = Latencies::new();
        let mut dice = Dice::new(self.number);
        let mut calls = Vec::new();
        let mut answers = vec![0; depth * DONE.len() * if self.confirm.is_some() { 2 } else { 1 }];
        let mut stays: u64 = 0;
        let mut all_nights = 0;
        while let Some(start) = pacer.next().await? {
            calls.clear();
            let expires = score(begun.elapsed() + Duration::from_secs(EXPIRY_S.into()));
            for _ in 0..depth {
                let Stay { room_type, from, nights } = Stay::draw(&mut dice);
                stays += 1;
                all_nights += u64::from(nights);
                let id = (self.number << 32) + stays;
                write!(
                    calls,
                    "*8\r\n$7\r\nEVALSHA\r\n$40\r\n{}\r\n$1\r\n2\r\n$5\r\nr{room_type:04}\r\n\
                     $11\r\nh{id:010x}\r\n$3\r\n{from:03}\r\n$1\r\n{nights}\r\n$13\r\n{expires}\r\n",
                    self.hold,
                )?;
                if let Some(confirm) = &self.confirm {
                    write!(
                        calls,
                        "*5\r\n$7\r\nEVALSHA\r\n$40\r\n{confirm}\r\n$1\r\n2\r\n\
                         $11\r\nh{id:010x}\r\n$11\r\nb{id:010x}\r\n",
                    )?;
                }
            }
            self.stream.write_all(&calls).await?;
            self.stream.read_exact(&mut answers).await?;
            latencies.record(start.elapsed());
            let is_done = answers.chunks(DONE.len()).all(|answer| answer == DONE);
            ensure!(is_done, "Redis answered {:?}", String::from_utf8_lossy(&answers));
        }
        Ok((stays, all_nights, latencies))
    }
}

/// A time of a load, with the 13 digits of milliseconds since 1970.
fn score(since_start: Duration) -> u128 {
    1_800_000_000_000 + since_start.as_millis()
}

fn request(words: &[impl AsRef<[u8]>]) -> Vec<u8> {
    let mut request = format!("*{}\r\n", words.len()).into_bytes();
    for word in words.iter().map(AsRef::as_ref) {
        request.extend(format!("${}\r\n", word.len()).as_bytes());
        request.extend(word);
        request.extend(b"\r\n");
    }
    request
}

/// One command, and its reply if that is a bulk string. Any other must be `OK` or nil.
pub async fn command(
    stream: &mut BufStream<TcpStream>,
    words: &[impl AsRef<[u8]> + Sync],
) -> anyhow::Result<Option<Vec<u8>>> {
    stream.write_all(&request(words)).await?;
    stream.flush().await?;
    let mut line = String::new();
    stream.read_line(&mut line).await?;
    if matches!(line.trim_end(), "+OK" | "$-1") {
        return Ok(None);
    }
    let Some(length) = line.trim_end().strip_prefix('$') else { bail!("redis answered {line:?}") };
    let mut bytes = vec![0; length.parse::<usize>()? + 2];
    stream.read_exact(&mut bytes).await?;
    bytes.truncate(bytes.len() - 2);
    Ok(Some(bytes))
}

/// One command whose reply is a text.
async fn ask(stream: &mut BufStream<TcpStream>, words: &[&str]) -> anyhow::Result<String> {
    Ok(String::from_utf8(command(stream, words).await?.unwrap_or_default())?)
}
