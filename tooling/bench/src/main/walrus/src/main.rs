//! Appends to Walrus as `EmbeddedBenchmark` does to Floe, and prints how many appends returned
//! within the measured time. The data directory is `WALRUS_DATA_DIR`.
//!
//! Arguments: `synced` or `written`, threads, records in an append, lead and length in nanoseconds.

use std::error::Error;
use std::io;
use std::thread;
use std::time::{Duration, Instant};
use walrus_rust::{FsyncSchedule, ReadConsistency, Walrus};

const SIZE_MIN: usize = 500;
const SIZE_MAX: usize = 1024;

fn append(log: &Walrus, topic: &str, batch: usize, from: Instant, to: Instant) -> io::Result<u64> {
    let bytes: Vec<u8> = (0..=u8::MAX).cycle().take(SIZE_MAX).collect();
    // The step has no common factor with the number of sizes, so every size comes in turn.
    let mut sizes = (0..).map(|i: usize| SIZE_MIN + i * 211 % (SIZE_MAX - SIZE_MIN + 1));
    let mut records: Vec<&[u8]> = Vec::with_capacity(batch);
    let mut count = 0;
    loop {
        records.clear();
        records.extend(sizes.by_ref().take(batch).map(|size| &bytes[..size]));
        match records[..] {
            [only] => log.append_for_topic(topic, only)?,
            _ => log.batch_append_for_topic(topic, &records)?,
        }
        let now = Instant::now();
        if now >= to {
            return Ok(count);
        }
        count += u64::from(now >= from);
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [mode, threads, batch, lead, length] = &arguments[..] else {
        return Err("usage: walrus-peer synced|written THREADS BATCH LEAD LENGTH".into());
    };
    let schedule = match mode.as_str() {
        "synced" => FsyncSchedule::SyncEach,
        "written" => FsyncSchedule::NoFsync,
        _ => return Err(format!("no mode {mode}").into()),
    };
    let (threads, batch): (usize, usize) = (threads.parse()?, batch.parse()?);
    let log = &Walrus::with_consistency_and_schedule(ReadConsistency::StrictlyAtOnce, schedule)?;
    let from = Instant::now() + Duration::from_nanos(lead.parse()?);
    let to = from + Duration::from_nanos(length.parse()?);
    let appends = thread::scope(|scope| {
        let writers: Vec<_> = (0..threads)
            .map(|i| scope.spawn(move || append(log, &format!("writer-{i}"), batch, from, to)))
            .collect();
        writers
            .into_iter()
            .map(|writer| writer.join().expect("a writer panicked"))
            .sum::<io::Result<u64>>()
    })?;
    println!("{appends}");
    Ok(())
}
