# Finds the SQLite databases below its arguments, and copies each. sqliteCopies.ts has the values.
#
# It only reads the volumes, and does not rely on locks: those of gVisor, or of another NFS client, may be invisible.
# A copy counts if the database file has not changed meanwhile, and its journal has been read in one piece. That is
# the state after a crash, so SQLite recovers the copy. Locks only make a busy writer leave the file alone. Their
# bytes are those of https://sqlite.org/fileformat2.html and https://sqlite.org/walformat.html.
#
# A file without a journal is copied byte for byte, because it may be somebody's document.

import contextlib, fcntl, os, shutil, sqlite3, stat, sys, time
from collections import deque
from collections.abc import Iterator
from fnmatch import fnmatchcase

COPIES = "__COPIES__"
ROOM_BYTES = float(os.environ.get("ROOM_BYTES", "inf"))
SKIPS = os.environ.get("SKIPS", "").replace("\\\\", "\\").splitlines()
JOURNAL_STARTS = {
    "-wal": (b"\x37\x7f\x06\x82", b"\x37\x7f\x06\x83"),
    "-journal": (b"\xd9\xd5\x05\xf9", bytes(4)),
}
started = time.time()
recent = started - __RECENT_SECONDS__


class NoCopy(Exception):
    pass


def note(name: str, line: str) -> None:
    with open(f"{COPIES}/{name}", "ab") as file:
        file.write(os.fsencode(line + "\n"))


def head(path: str, size: int) -> bytes:
    with contextlib.suppress(FileNotFoundError), open(path, "rb", buffering=0) as file:
        return file.read(size)
    return b""


def copied_paths() -> set[str]:
    with contextlib.suppress(FileNotFoundError), open(f"{COPIES}/index", "rb") as index:
        return {os.fsdecode(line[:-1].partition(b" ")[2]) for line in index}
    return set()


def is_left_out(path: str) -> bool:
    """Whether the backup of a share lacks a path. The last pattern that matches decides."""
    below = path.removeprefix(sys.argv[1]) + "/"
    matches = [line for line in SKIPS if fnmatchcase(below, line.removeprefix("!") + "/*")]
    return bool(matches) and not matches[-1].startswith("!")


def written_files(volumes: list[str], skipped: set[str]) -> Iterator[tuple[str, float]]:
    """The files that were written lately, with that time. The top directories come first."""
    directories = deque(volume for volume in volumes if volume not in skipped)
    while directories:
        # restic reports what is unreadable.
        with contextlib.suppress(OSError), os.scandir(directories.popleft()) as entries:
            for entry in entries:
                if time.time() > started + __SEARCH_SECONDS__:
                    return
                if is_left_out(entry.path):
                    continue
                with contextlib.suppress(OSError):
                    if entry.is_dir(follow_symlinks=False):
                        if entry.path not in skipped and entry.name != "lost+found":
                            directories.append(entry.path)
                    elif entry.is_file(follow_symlinks=False):
                        status = entry.stat()
                        # A reader leaves an empty WAL.
                        if status.st_size > 0 and status.st_mtime > started - __RESTING_SECONDS__:
                            yield entry.path, status.st_mtime


def databases(volumes: list[str]) -> list[tuple[str, float]]:
    """With the time of their last write, the latest first."""
    skipped = copied_paths()
    found: dict[str, float] = {}
    for file, written in written_files(volumes, skipped):
        for path in {file, *(file.removesuffix(suffix) for suffix in JOURNAL_STARTS)} - skipped:
            with contextlib.suppress(OSError):
                if stat.S_ISREG(os.lstat(path).st_mode) and head(path, 16) == b"SQLite format 3\0":
                    found[path] = max(written, found.get(path, 0))
    return sorted(found.items(), key=lambda item: -item[1])


def version(descriptor: int) -> tuple[object, ...]:
    status = os.fstat(descriptor)
    return status.st_ino, status.st_size, status.st_mtime_ns, status.st_ctime_ns, os.pread(descriptor, 100, 0)


def lock(descriptor: int, start: int, size: int) -> None:
    for _ in range(2_000):
        with contextlib.suppress(BlockingIOError, PermissionError):
            return fcntl.lockf(descriptor, fcntl.LOCK_SH | fcntl.LOCK_NB, size, start)
        time.sleep(0.001)


def write(descriptor: int, target: str, room: float) -> int:
    """Copies what the file has now, and returns that size."""
    size = os.fstat(descriptor).st_size
    if size > room:
        raise NoCopy(f"no room for its copy: needs {size >> 20} MiB, has {int(room) >> 20} MiB")
    with open(target, "wb") as file:
        for offset in range(0, size, 1 << 20):
            file.write(os.pread(descriptor, min(1 << 20, size - offset), offset))
    return size


def read_once(path: str, target: str, room: float, locks: bool) -> bool:
    """Copies the database and its journal, and returns whether they belong together."""
    with contextlib.ExitStack() as files:

        def opened(name: str) -> int:
            descriptor = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
            files.callback(os.close, descriptor)
            return descriptor

        database = opened(path)
        if locks:
            # The locks of a reader: SHARED holds back a commit, and that of read mark 0 a checkpoint.
            with contextlib.suppress(OSError):
                lock(database, 0x40000002, 510)
                lock(opened(path + "-shm"), 123, 1)
        before = version(database)
        # A write within one tick of the kernel's clock would keep the time of the file.
        time.sleep(0.02)
        room -= write(database, target, room)
        for suffix, starts in JOURNAL_STARTS.items():
            try:
                journal = opened(path + suffix)
            except FileNotFoundError:
                continue
            first = version(journal)
            start = os.pread(journal, 32, 0)
            if start and not start.startswith(starts):
                raise NoCopy(f"its file {suffix} is no journal of SQLite")
            # The recovery can add each page of the journal to the database.
            if start.strip(b"\0"):
                room -= 2 * write(journal, target + suffix, room / 2)
            # A WAL only grows, until it gets a new header.
            if os.pread(journal, 32, 0) != start or (suffix == "-journal" and version(journal) != first):
                return False
        # NFS asks its server when a file is opened.
        return version(opened(path)) == before


def recover(target: str) -> None:
    """Leaves the copy without a journal. The pragma does not parse the schema, which may need an extension."""
    if not any(os.path.exists(target + suffix) for suffix in JOURNAL_STARTS):
        return
    with contextlib.closing(sqlite3.connect(target)) as connection:
        connection.execute("PRAGMA schema_version").fetchone()
    if os.path.exists(target + "-wal") or head(target + "-journal", 1).strip(b"\0"):
        raise NoCopy("SQLite cannot apply the journal to its copy")
    with contextlib.suppress(FileNotFoundError):
        os.remove(target + "-journal")


def check_place(path: str) -> None:
    if "\n" in path:
        raise NoCopy("its path has a line break")
    if not os.stat(os.path.dirname(path)).st_mode & stat.S_IWUSR:
        raise NoCopy("a restore could not write to its directory")
    for suffix in ("-shm", *JOURNAL_STARTS):
        with contextlib.suppress(FileNotFoundError):
            if not stat.S_ISREG(os.lstat(path + suffix).st_mode):
                raise NoCopy(f"its file {suffix} is no regular file")


def copy(path: str, directory: str, room: float) -> int:
    """Returns the size of the copy."""
    check_place(path)
    target = os.path.join(directory, os.path.basename(path))
    # The kubelet evicts pods when less than 15 % of the disk are free.
    disk = shutil.disk_usage(COPIES)
    room = max(0, min(room, max(disk.free - 0.15 * disk.total, disk.free / 10)))
    os.mkdir(directory)
    # The first attempt takes no lock, so it disturbs no writer.
    is_consistent = read_once(path, target, room, locks=False)
    deadline = time.monotonic() + __RETRY_SECONDS__
    while not is_consistent:
        if time.monotonic() > deadline:
            raise NoCopy("its program writes all the time, and admits no reader")
        shutil.rmtree(directory)
        os.mkdir(directory)
        time.sleep(0.2)
        is_consistent = read_once(path, target, room, locks=True)
    recover(target)
    status = os.stat(path)
    os.utime(target, ns=(status.st_atime_ns, status.st_mtime_ns))
    os.chmod(target, status.st_mode & 0o777 | 0o400)
    for user, group in ((-1, status.st_gid), (status.st_uid, -1)):
        with contextlib.suppress(PermissionError):
            os.chown(target, user, group)
    return os.path.getsize(target)


def main() -> None:
    with open("__STAMP__", "wb") as stamp:
        os.utime(stamp.fileno(), (recent, recent))
    room = ROOM_BYTES
    for number, (path, written) in enumerate(databases(sys.argv[1:])):
        directory = f"{COPIES}/sqlite-{number}"
        try:
            limit = __MAX_COPIES__ if written > recent else __MAX_QUIET_COPIES__
            if number >= limit:
                raise NoCopy(f"a backup copies at most {limit} databases")
            if time.time() > started + __TOTAL_SECONDS__:
                raise NoCopy("the time for the copies has run out")
            room -= copy(path, directory, room)
            note("index", f"sqlite-{number} {path}")
        except (NoCopy, OSError, sqlite3.Error) as error:
            shutil.rmtree(directory, ignore_errors=True)
            # The original is consistent if nothing writes to it, which the script of the snapshot checks.
            if written > recent and os.path.lexists(path):
                note("failed", f"{path}: {error}")


main()
