// A preloaded library that makes a disk behave like a gp3 volume. A flush takes a millisecond in place of the real one, and all processes
// of a node share 3,000 I/Os a second. A flush is one I/O, and so is each direct read or write of up to 256 KiB.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const long SECOND = 1000000000, PER_IO = 1000000000 / 3000, BURST = 50000000, IO_BYTES = 256 * 1024;

// The kernel wakes a sleeper about 70 microseconds late.
static const long FLUSH = 930000;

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

int fsync(int file) {
    if (fcntl(file, F_GETFL) < 0) return -1;
    wait_for(1, FLUSH);
    return 0;
}

int fdatasync(int file) { return fsync(file); }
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
