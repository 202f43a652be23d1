// A preloaded library that makes a disk behave like a gp3 volume. In place of a real sync, it waits for the writes that ext4 would
// send, a millisecond each. All processes of a node share 3,000 I/Os a second, with direct reads and writes of up to 256 KiB.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const long SECOND = 1000000000, PER_IO = 1000000000 / 3000, BURST = 50000000, IO_BYTES = 256 * 1024;

// The kernel wakes a sleeper about 70 microseconds late.
static const long WRITE = 1000000, LATE = 70000;

// A sync writes the data. If the inode must be stored too, the journal's blocks and then its commit record follow, one after another.
static const long DATA_ONLY = 1, WITH_JOURNAL = 3;

// The file behind each descriptor, as of its last sync.
enum { FILES = 4096 };
static struct { _Atomic ino_t inode; _Atomic off_t size; } synced[FILES];

// When the volume has served all I/Os so far. It is in the file that SLOW_DISK names.
static _Atomic long *served;

__attribute__((constructor)) static void begin(void) {
    const char *path = getenv("SLOW_DISK");
    int file = path ? open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600) : -1;
    if (file < 0 || ftruncate(file, sizeof *served)) abort();
    served = mmap(NULL, sizeof *served, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (served == MAP_FAILED) abort();
    close(file);
}

// Waits for the turn of some I/Os, and then for their duration.
static void wait_for(long count, long duration) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    long now = time.tv_sec * SECOND + time.tv_nsec, before = *served, after;
    do after = (before > now - BURST ? before : now - BURST) + count * PER_IO;
    while (!atomic_compare_exchange_weak(served, &before, after));
    long end = (after > now ? after : now) + duration;
    time = (struct timespec){end / SECOND, end % SECOND};
    while (end > now && clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) == EINTR) continue;
}

static long transfer(long call, int file, const void *bytes, size_t count, off_t offset) {
    int flags = fcntl(file, F_GETFL);
    if (flags >= 0 && (flags & O_DIRECT)) wait_for(((long)count + IO_BYTES - 1) / IO_BYTES, 0);
    return syscall(call, file, bytes, count, offset);
}

static int sync_file(int file, int stores_times) {
    struct stat now;
    if (fstat(file, &now)) return -1;
    int is_other = atomic_exchange(&synced[file % FILES].inode, now.st_ino) != now.st_ino;
    int is_resized = atomic_exchange(&synced[file % FILES].size, now.st_size) != now.st_size;
    long writes = stores_times || is_other || is_resized ? WITH_JOURNAL : DATA_ONLY;
    wait_for(writes, writes * WRITE - LATE);
    return 0;
}

int fsync(int file) { return sync_file(file, 1); }
int fdatasync(int file) { return sync_file(file, 0); }
ssize_t pread(int file, void *bytes, size_t count, off_t offset) { return transfer(SYS_pread64, file, bytes, count, offset); }
ssize_t pread64(int file, void *bytes, size_t count, off_t offset) { return transfer(SYS_pread64, file, bytes, count, offset); }
ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) { return transfer(SYS_pwrite64, file, bytes, count, offset); }
ssize_t pwrite64(int file, const void *bytes, size_t count, off_t offset) { return transfer(SYS_pwrite64, file, bytes, count, offset); }

// libaio returns errors as negative numbers.
int io_submit(aio_context_t context, long count, struct iocb **requests) {
    wait_for(count, 0);
    long submitted = syscall(SYS_io_submit, context, count, requests);
    return submitted < 0 ? -errno : (int)submitted;
}
