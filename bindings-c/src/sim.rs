//! The deterministic simulator, which takes and returns text. The same functions serve every kind of world.

use core::ffi::c_char;
use std::ffi::CString;

use quorate_simulator::{Error, GuestOutput, Moment, Report, World};

use crate::boundary;
use crate::bytes::{slice, text};
use crate::error::*;
use crate::handle::{Handle, handle, put};
use crate::lifecycle::lifecycle;
use crate::text::{c_text, read, write_error};

/// One microsecond, the unit of all times and durations in a world.
pub const QUORATE_SIM_MICROSECOND: u64 = 1;
/// One millisecond, in microseconds.
pub const QUORATE_SIM_MILLISECOND: u64 = 1000;
/// One second, in microseconds.
pub const QUORATE_SIM_SECOND: u64 = 1000000;

/// A simulated world: machines with their disks, a network, clients and a virtual clock. All randomness comes from its
/// seed, so the same script gives the same run in every language.
///
///     static const char script[] = "raft\nnodes 3\nseed 7\n";
///     quorate_sim_world *world;
///     const char *leader;
///     bool holds;
///     quorate_sim_world_new((const uint8_t *)script, sizeof script - 1, &world, NULL, 0);     // 1. create it
///     quorate_sim_world_until(world, "leader != none", QUORATE_SIM_SECOND, &holds);           // 2. let time pass
///     quorate_sim_world_act(world, "partition 1 | 2 3");                                      // 3. inject a fault
///     quorate_sim_world_ask(world, "leader", &leader);                                        // 4. query it
///     quorate_sim_world_seek(world, 0);                                                       // 5. rewind it
///     quorate_sim_world_free(world);
///
/// docs/reference/scripts.md describes the syntax of scripts, actions, questions and predicates. Times and
/// durations are in microseconds. A string that a function returns is NUL-terminated, and is valid until the same
/// function is called again on that world or the world is freed.
pub struct quorate_sim_world {
    inner: World,
    answer: CString,
    view: CString,
    events: CString,
    diagram: CString,
    violations: CString,
    history: CString,
    script: CString,
    failures: CString,
    notice: CString,
    hashes: Vec<quorate_sim_hash>,
    last_error: Option<Error>,
    findings: CString,
    guest_bytes: Vec<u8>,
}
handle!(quorate_sim_world, b"Qworld\x00\x01");
lifecycle!(quorate_sim_world: free);

/// The state hash of a world at a `hash` line of its script.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sim_hash {
    /// The line number, starting at 1.
    pub line: u64,
    /// The actual state hash. Scripts write it as 16 hexadecimal digits.
    pub hash: u64,
}

/// {@core quorate_simulator::Report}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sim_report {
    /// The steps and expectations that failed, as a NUL-terminated JSON array of {"line":LINE,"text":TEXT}. Line 0
    /// means a failure of the run as a whole.
    pub failures: *const c_char,
    /// The number of elements in the JSON array `failures`.
    pub failure_count: usize,
    /// {@core} It is NUL-terminated, and empty if there is none.
    pub notice: *const c_char,
    pub expectations: u64,
    pub hashes: *const quorate_sim_hash,
    /// The number of elements in `hashes`.
    pub hash_count: usize,
    pub hash: u64,
    pub at: u64,
    pub events: u64,
    /// Whether the script ran without failures.
    pub ok: bool,
}

/// {@core quorate_simulator::Moment}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sim_moment {
    pub at: u64,
    pub events: u64,
    pub actions: u64,
}

impl quorate_sim_world {
    fn of(inner: World) -> Self {
        Self {
            inner,
            answer: CString::default(),
            view: CString::default(),
            events: CString::default(),
            diagram: CString::default(),
            violations: CString::default(),
            history: CString::default(),
            script: CString::default(),
            failures: CString::default(),
            notice: CString::default(),
            hashes: Vec::new(),
            last_error: None,
            findings: CString::default(),
            guest_bytes: Vec::new(),
        }
    }

    fn record_error(&mut self, error: Error) -> quorate_status {
        quorate_status::of_code(self.last_error.insert(error).code())
    }

    fn keep(&mut self, report: &Report) -> quorate_sim_report {
        self.failures = json(&report.failures);
        self.notice = c_text(report.notice.clone().unwrap_or_default());
        let hashes = report.hashes.iter();
        self.hashes = hashes
            .map(|&(line, hash)| quorate_sim_hash {
                line: line as u64,
                hash,
            })
            .collect();
        quorate_sim_report {
            failures: self.failures.as_ptr(),
            failure_count: report.failures.len(),
            notice: self.notice.as_ptr(),
            expectations: report.expectations,
            hashes: self.hashes.as_ptr(),
            hash_count: self.hashes.len(),
            hash: report.hash,
            at: report.at,
            events: report.events,
            ok: report.is_ok(),
        }
    }
}

/// Serializes `value` as one line of JSON. Derived `Serialize` implementations do not fail.
fn json(value: &(impl serde::Serialize + ?Sized)) -> CString {
    c_text(serde_json::to_string(value).unwrap_or_default())
}

/// Calls `write`, which stores a string in the world, and writes that string's address to `out`.
///
/// # Safety
/// `world` is NULL or a live handle, and `out` is NULL or writable.
unsafe fn write_string(
    world: *mut quorate_sim_world,
    out: *mut *const c_char,
    write: impl FnOnce(&mut quorate_sim_world) -> &CString,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `world` is NULL or a live handle.
    let world = unsafe { quorate_sim_world::get_mut(world) }?;
    if out.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    // SAFETY: the caller guarantees that `out` is NULL or writable.
    unsafe { put(out, write(world).as_ptr()) }?;
    Ok(QUORATE_OK)
}

// ---- lifecycle

/// Creates a world from the `len` bytes of `script`, with its machines just started. Call quorate_sim_world_run to
/// execute the script's steps. Free the world with quorate_sim_world_free.
///
/// Returns QUORATE_ERR_INVALID_SCRIPT, QUORATE_ERR_INVALID_CONFIG, or QUORATE_ERR_BROKEN_RULES_ABSENT if the script
/// breaks a rule and this build cannot. Unless `error` is NULL, the reason and its line number are then written to its
/// `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT if the script is not UTF-8.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_new(
    script: *const u8,
    len: usize,
    world: *mut *mut quorate_sim_world,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `script` has `len` readable bytes.
        let script = core::str::from_utf8(unsafe { slice(script, len) }?).map_err(|_| QUORATE_ERR_INVALID_ARGUMENT)?;
        if world.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let inner = World::from_script(script)
            // SAFETY: the header requires that `error` is NULL or has `cap` writable bytes.
            .map_err(|failed| unsafe { write_error(&failed, failed.code(), error, cap) })?;
        // SAFETY: the header requires that `world` is NULL or writable.
        unsafe { put(world, quorate_sim_world::of(inner).open()) }?;
        Ok(QUORATE_OK)
    })
}

/// {@core quorate_simulator::World::branch} Free it with quorate_sim_world_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_branch(world: *const quorate_sim_world) -> *mut quorate_sim_world {
    // SAFETY: the header requires that `world` is NULL or a live handle.
    boundary::guard(|| match unsafe { quorate_sim_world::get(world) } {
        Ok(world) => quorate_sim_world::of(world.inner.branch()).open(),
        Err(_) => core::ptr::null_mut(),
    })
}

// ---- running

/// Runs the world's script to its end, and writes the result to `report` unless that is NULL. A failed expectation
/// appears in the report, and is not an error of this call. The report's views are valid until the world's next run or
/// report.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_run(
    world: *mut quorate_sim_world,
    report: *mut quorate_sim_report,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        let world = unsafe { quorate_sim_world::get_mut(world) }?;
        let found = world.inner.run();
        if !report.is_null() {
            // SAFETY: the header requires that `report` is NULL or writable.
            unsafe { put(report, world.keep(&found)) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// Runs the next line of the world's script, and writes its number to `line` unless that is NULL. A failure is added to
/// the report and does not stop the script. Returns QUORATE_NOTHING at the end of the script.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_run_line(world: *mut quorate_sim_world, line: *mut usize) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        let world = unsafe { quorate_sim_world::get_mut(world) }?;
        let Some(found) = world.inner.run_line() else {
            return Ok(QUORATE_NOTHING);
        };
        if !line.is_null() {
            // SAFETY: the header requires that `line` is NULL or writable.
            unsafe { put(line, found) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// Writes the result of the script's lines that have run so far to `report`. Its views are valid until the world's next
/// run or report.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_report(
    world: *mut quorate_sim_world,
    report: *mut quorate_sim_report,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        let world = unsafe { quorate_sim_world::get_mut(world) }?;
        if report.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let found = world.inner.report();
        // SAFETY: the header requires that `report` is NULL or writable.
        unsafe { put(report, world.keep(&found)) }?;
        Ok(QUORATE_OK)
    })
}

/// Processes the next event or, after a seek backwards, replays the next action. Returns QUORATE_NOTHING if there is
/// none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_step(world: *mut quorate_sim_world) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        let stepped = unsafe { quorate_sim_world::get_mut(world) }?.inner.step();
        Ok(if stepped { QUORATE_OK } else { QUORATE_NOTHING })
    })
}

/// {@core quorate_simulator::World::run_until}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_run_until(world: *mut quorate_sim_world, at: u64) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        unsafe { quorate_sim_world::get_mut(world) }?.inner.run_until(at);
        Ok(QUORATE_OK)
    })
}

/// {@core quorate_simulator::World::run_for}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_run_for(world: *mut quorate_sim_world, duration: u64) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        unsafe { quorate_sim_world::get_mut(world) }?.inner.run_for(duration);
        Ok(QUORATE_OK)
    })
}

/// Runs until `predicate` holds, for at most `within` microseconds, and writes whether it holds to `holds`. The
/// predicate is written as in a script, such as "commit 1 == 3".
///
/// Returns QUORATE_ERR_INVALID_QUESTION if the predicate cannot be parsed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_until(
    world: *mut quorate_sim_world,
    predicate: *const c_char,
    within: u64,
    holds: *mut bool,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle, and `predicate` is NULL or a C string.
        let (world, predicate) = unsafe { (quorate_sim_world::get_mut(world)?, read(predicate)?) };
        if holds.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        match world.inner.until(predicate, within) {
            // SAFETY: the header requires that `holds` is NULL or writable.
            Ok(found) => unsafe { put(holds, found) }?,
            Err(error) => return Err(world.record_error(error)),
        }
        Ok(QUORATE_OK)
    })
}

/// Applies an action, such as "crash 3", at the current moment. After a seek backwards, this discards the old future;
/// call quorate_sim_world_branch to try the action on a copy instead.
///
/// Returns QUORATE_ERR_INVALID_SCRIPT if the action cannot be parsed, QUORATE_ERR_REFUSED if a machine rejects it, and
/// an error such as QUORATE_ERR_UNKNOWN_NODE if a machine, client or message is missing or in the wrong state.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_act(world: *mut quorate_sim_world, action: *const c_char) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle, and `action` is NULL or a C string.
        let (world, action) = unsafe { (quorate_sim_world::get_mut(world)?, read(action)?) };
        match world.inner.act(action) {
            Ok(()) => Ok(QUORATE_OK),
            Err(error) => Err(world.record_error(error)),
        }
    })
}

// ---- guests

/// The `kind` of a quorate_sim_guest_output that reports that the connection is established.
pub const QUORATE_SIM_CONNECTED: u32 = 1;
/// The `kind` of a quorate_sim_guest_output that carries bytes which arrived on the connection.
pub const QUORATE_SIM_DATA: u32 = 2;
/// The `kind` of a quorate_sim_guest_output that reports that the machine has closed or refused the connection.
pub const QUORATE_SIM_CLOSED: u32 = 3;

/// {@core quorate_simulator::GuestOutput}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sim_guest_output {
    /// The connection's number, from quorate_sim_world_connect.
    pub link: u64,
    /// For QUORATE_SIM_DATA, the bytes that arrived. They are valid until the next quorate_sim_world_poll_guests.
    pub data: *const u8,
    /// The number of bytes at `data`. It is 0 for other kinds.
    pub len: usize,
    /// The kind of output: QUORATE_SIM_CONNECTED, QUORATE_SIM_DATA or QUORATE_SIM_CLOSED.
    pub kind: u32,
}

/// Connects a guest (an external program) to a machine, and writes the connection's number to `link`. `address` is the
/// machine's number or its simulated address, such as "1" or "10.0.0.1:6379".
///
/// Returns QUORATE_ERR_UNKNOWN_NODE if there is no such machine, or QUORATE_ERR_INVALID_SCRIPT if the address is
/// invalid or this is a Raft world. `link` is then set to 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_connect(
    world: *mut quorate_sim_world,
    address: *const c_char,
    link: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `world` is NULL or a live handle, `address` is NULL or a C string, and `link` is
    // NULL or writable.
    boundary::status(|| unsafe {
        let world = quorate_sim_world::get_mut(world)?;
        put(link, 0)?;
        put(
            link,
            world
                .inner
                .connect(read(address)?)
                .map_err(|error| world.record_error(error))?,
        )?;
        Ok(QUORATE_OK)
    })
}

/// {@core quorate_simulator::World::write} Servers and sentinels expect RESP, and etcd members expect HTTP.
///
/// Returns QUORATE_ERR_INVALID_SCRIPT if the connection was never opened.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_write(
    world: *mut quorate_sim_world,
    link: u64,
    data: *const u8,
    data_len: usize,
) -> quorate_status {
    // SAFETY: the header requires that `world` is NULL or a live handle, and `data` has `data_len` readable bytes.
    boundary::status(|| unsafe {
        let world = quorate_sim_world::get_mut(world)?;
        world
            .inner
            .write(link, slice(data, data_len)?)
            .map_err(|error| world.record_error(error))?;
        Ok(QUORATE_OK)
    })
}

/// {@core quorate_simulator::World::disconnect} Returns QUORATE_ERR_INVALID_SCRIPT if it was never opened.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_disconnect(world: *mut quorate_sim_world, link: u64) -> quorate_status {
    // SAFETY: the header requires that `world` is NULL or a live handle.
    boundary::status(|| unsafe {
        let world = quorate_sim_world::get_mut(world)?;
        world
            .inner
            .disconnect(link)
            .map_err(|error| world.record_error(error))?;
        Ok(QUORATE_OK)
    })
}

/// Runs for `least` microseconds, and then for up to `most` more while guests are waiting. Returns QUORATE_NEED_MORE if
/// they still are.
///
/// A guest is waiting while it expects a reply that depends on no other guest, and for half a second after it was
/// refused.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_serve_guests(
    world: *mut quorate_sim_world,
    least: u64,
    most: u64,
) -> quorate_status {
    // SAFETY: the header requires that `world` is NULL or a live handle.
    boundary::status(|| unsafe {
        let waits = quorate_sim_world::get_mut(world)?.inner.serve_guests(least, most);
        Ok(if waits { QUORATE_NEED_MORE } else { QUORATE_OK })
    })
}

/// Writes the next output for the guests to `output`. Returns QUORATE_NEED_MORE if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_poll_guests(
    world: *mut quorate_sim_world,
    output: *mut quorate_sim_guest_output,
) -> quorate_status {
    // SAFETY: the header requires that `world` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        let world = quorate_sim_world::get_mut(world)?;
        if output.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let (kind, link);
        (kind, link, world.guest_bytes) = match world.inner.poll_guests() {
            None => return Ok(QUORATE_NEED_MORE),
            Some(GuestOutput::Connected(link)) => (QUORATE_SIM_CONNECTED, link, Vec::new()),
            Some(GuestOutput::Data(link, bytes)) => (QUORATE_SIM_DATA, link, bytes),
            Some(GuestOutput::Closed(link)) => (QUORATE_SIM_CLOSED, link, Vec::new()),
        };
        put(
            output,
            quorate_sim_guest_output {
                link,
                data: world.guest_bytes.as_ptr(),
                len: world.guest_bytes.len(),
                kind,
            },
        )?;
        Ok(QUORATE_OK)
    })
}

/// {@core quorate_simulator::World::findings}
///
/// `findings` is set to a JSON object with three arrays of sentences: "lost", "repeated" and "redirected".
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_findings(
    world: *mut quorate_sim_world,
    findings: *mut *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `world` is NULL or a live handle, and `findings` is NULL or writable.
    boundary::status(|| unsafe {
        write_string(world, findings, |world| {
            world.findings = json(&world.inner.findings());
            &world.findings
        })
    })
}

// ---- time travel

/// {@core quorate_simulator::World::seek}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_seek(world: *mut quorate_sim_world, at: u64) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        unsafe { quorate_sim_world::get_mut(world) }?.inner.seek(at);
        Ok(QUORATE_OK)
    })
}

/// {@core quorate_simulator::World::seek_event}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_seek_event(world: *mut quorate_sim_world, events: u64) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        unsafe { quorate_sim_world::get_mut(world) }?.inner.seek_event(events);
        Ok(QUORATE_OK)
    })
}

/// Writes the current moment to `moment`, for a later quorate_sim_world_seek_moment.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_moment(
    world: *const quorate_sim_world,
    moment: *mut quorate_sim_moment,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        let Moment { at, events, actions } = unsafe { quorate_sim_world::get(world) }?.inner.moment();
        let now = quorate_sim_moment {
            at,
            events,
            actions: actions as u64,
        };
        // SAFETY: the header requires that `moment` is NULL or writable.
        unsafe { put(moment, now) }?;
        Ok(QUORATE_OK)
    })
}

/// Seeks to a moment from quorate_sim_world_moment.
///
/// Returns QUORATE_ERR_NO_SUCH_MOMENT if it is from another branch and has more actions than were ever applied here.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_seek_moment(
    world: *mut quorate_sim_world,
    moment: quorate_sim_moment,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        let world = unsafe { quorate_sim_world::get_mut(world) }?;
        let moment = Moment {
            at: moment.at,
            events: moment.events,
            actions: usize::try_from(moment.actions).unwrap_or(usize::MAX),
        };
        match world.inner.seek_moment(moment) {
            Ok(()) => Ok(QUORATE_OK),
            Err(error) => Err(world.record_error(error)),
        }
    })
}

// ---- queries

/// {@core quorate_simulator::World::now}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_now(world: *const quorate_sim_world) -> u64 {
    // SAFETY: the header requires that `world` is NULL or a live handle.
    boundary::guard(|| unsafe { quorate_sim_world::get(world) }.map_or(0, |world| world.inner.now()))
}

/// {@core quorate_simulator::World::event_count}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_event_count(world: *const quorate_sim_world) -> u64 {
    // SAFETY: the header requires that `world` is NULL or a live handle.
    boundary::guard(|| unsafe { quorate_sim_world::get(world) }.map_or(0, |world| world.inner.event_count()))
}

/// {@core quorate_simulator::World::state_hash} It covers the time, the machines, their disks, the messages in flight
/// and the clients.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_state_hash(world: *const quorate_sim_world) -> u64 {
    // SAFETY: the header requires that `world` is NULL or a live handle.
    boundary::guard(|| unsafe { quorate_sim_world::get(world) }.map_or(0, |world| world.inner.state_hash()))
}

/// {@core quorate_simulator::World::ask}
///
/// Returns QUORATE_ERR_INVALID_QUESTION if the question is unknown or refers to something that does not exist.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_ask(
    world: *mut quorate_sim_world,
    question: *const c_char,
    answer: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle, and `question` is NULL or a C string.
        let (owner, question) = unsafe { (quorate_sim_world::get_mut(world)?, read(question)?) };
        let found = match owner.inner.ask(question) {
            Ok(found) => c_text(found),
            Err(error) => return Err(owner.record_error(error)),
        };
        // SAFETY: the header requires that `world` is NULL or a live handle, and `answer` is NULL or writable.
        unsafe {
            write_string(world, answer, |world| {
                world.answer = found;
                &world.answer
            })
        }
    })
}

/// Sets `view` to a JSON object of the current state, for drawing. It has the machines with their logs and timers, the
/// messages in flight, the cut links, the clients and the violated invariants.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_view(
    world: *mut quorate_sim_world,
    view: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle, and `view` is NULL or writable.
        unsafe {
            write_string(world, view, |world| {
                world.view = json(&world.inner.view());
                &world.view
            })
        }
    })
}

/// Sets `events` to a JSON array of the events recorded so far, without the first `start` of them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_events(
    world: *mut quorate_sim_world,
    start: usize,
    events: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle, and `events` is NULL or writable.
        unsafe {
            write_string(world, events, |world| {
                world.events = json(world.inner.events_from(start));
                &world.events
            })
        }
    })
}

/// Sets `diagram` to a text space-time diagram of the events between the times `from` and `to`. Time runs down, each
/// machine is a lane, and each arrow is a delivered message.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_diagram(
    world: *mut quorate_sim_world,
    from: u64,
    to: u64,
    diagram: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle, and `diagram` is NULL or writable.
        unsafe {
            write_string(world, diagram, |world| {
                world.diagram = c_text(world.inner.diagram(from, to));
                &world.diagram
            })
        }
    })
}

/// Sets `violations` to a JSON array with the first violation of each invariant, including its witnesses.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_violations(
    world: *mut quorate_sim_world,
    violations: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle, and `violations` is NULL or writable.
        unsafe {
            write_string(world, violations, |world| {
                world.violations = json(world.inner.violations());
                &world.violations
            })
        }
    })
}

/// Sets `history` to a JSON array of the clients' operations and their outcomes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_history(
    world: *mut quorate_sim_world,
    history: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle, and `history` is NULL or writable.
        unsafe {
            write_string(world, history, |world| {
                world.history = json(world.inner.history());
                &world.history
            })
        }
    })
}

/// Sets `script` to a script that reproduces this run: the settings, and every action at its moment. A world that has
/// not advanced since it was created gives its original script.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_to_script(
    world: *mut quorate_sim_world,
    script: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle, and `script` is NULL or writable.
        unsafe {
            write_string(world, script, |world| {
                world.script = c_text(world.inner.to_script());
                &world.script
            })
        }
    })
}

/// Writes the message of the last call that the world rejected to `buf`: at most `cap` bytes, NUL-terminated.
///
/// Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
/// no error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sim_world_error(
    world: *const quorate_sim_world,
    buf: *mut c_char,
    cap: usize,
) -> usize {
    boundary::guard(|| {
        // SAFETY: the header requires that `world` is NULL or a live handle.
        let world = unsafe { quorate_sim_world::get(world) };
        match world.ok().and_then(|world| world.last_error.as_ref()) {
            // SAFETY: the header requires that `buf` is NULL or has `cap` writable bytes.
            Some(error) => unsafe { text(error, buf, cap) },
            None => 0,
        }
    })
}
