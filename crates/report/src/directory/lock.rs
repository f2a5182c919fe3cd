//! Makes the writers of a directory take turns. The system releases the lock when its process ends, and no file remains.

use std::fs::File;
use std::path::Path;
use std::time::Duration;
use std::{io, thread};

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Writing takes seconds at most, and interrupts wait for it. So a writer gives up on a suspended one after a minute.
const POLL_COUNT_MAX: u32 = 6000;

/// Locks `directory` until the returned file is closed. Returns `None` on a file system without locks.
pub(super) fn lock(directory: &Path) -> io::Result<Option<File>> {
    for _ in 0..POLL_COUNT_MAX {
        match try_lock(directory) {
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => thread::sleep(POLL_INTERVAL),
            locked => return Ok(locked.ok()),
        }
    }
    Err(io::Error::new(io::ErrorKind::WouldBlock, "another process has locked it"))
}

#[cfg(not(windows))]
fn try_lock(directory: &Path) -> io::Result<File> {
    let file = File::open(directory)?;
    file.try_lock()?;
    Ok(file)
}

/// Windows cannot lock a directory, but it removes this file when it is closed.
#[cfg(windows)]
fn try_lock(directory: &Path) -> io::Result<File> {
    use std::os::windows::fs::OpenOptionsExt;
    const FILE_FLAG_DELETE_ON_CLOSE: u32 = 0x0400_0000;
    let mut options = File::options();
    options.write(true).create(true).truncate(false).share_mode(0).custom_flags(FILE_FLAG_DELETE_ON_CLOSE);
    options.open(directory.join(".ceiling-lock")).map_err(|error| match is_open_elsewhere(&error) {
        true => io::ErrorKind::WouldBlock.into(),
        false => error,
    })
}

/// Whether this is the error of Windows for a file that another program, such as a spreadsheet, holds open.
pub(super) fn is_open_elsewhere(error: &io::Error) -> bool {
    const SHARING_VIOLATION: i32 = 32;
    cfg!(windows) && error.raw_os_error() == Some(SHARING_VIOLATION)
}
