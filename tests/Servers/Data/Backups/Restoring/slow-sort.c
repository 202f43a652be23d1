/* Loaded into mysqld (LD_PRELOAD), delays each read of a deleted file by SLOW_SORT_MILLISECONDS. InnoDB sorts a new index in such files. */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

ssize_t pread(int file, void *bytes, size_t count, off_t at) {
    const char *delay = getenv("SLOW_SORT_MILLISECONDS");
    struct stat status;
    if (delay && fstat(file, &status) == 0 && S_ISREG(status.st_mode) && status.st_nlink == 0) {
        long milliseconds = atol(delay);
        struct timespec pause = {milliseconds / 1000, milliseconds % 1000 * 1000000};
        nanosleep(&pause, 0);
    }
    return syscall(SYS_pread64, file, bytes, count, at);
}

ssize_t pread64(int file, void *bytes, size_t count, off64_t at) { return pread(file, bytes, count, at); }
