// Injects disk faults into one process by intercepting C library calls (ld.so(8), LD_PRELOAD) for files under
// BADFS_DIR. While the file $BADFS_TRIGGER.fsync exists, fsync fails with EIO; while .enospc exists, writing fails
// with ENOSPC; while .short exists, only half of each buffer is written. While .slow exists, fsync is delayed by the
// number of milliseconds in that file.
// build: gcc -O2 -shared -fPIC -o badfs.so badfs.c -ldl
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include <unistd.h>

enum { PATH_BYTES = 4096 };

#define REAL(function) \
    static __typeof__(&function) real; \
    if (!real) real = (__typeof__(&function))dlsym(RTLD_NEXT, #function)

static int is_ours(int file) {
    const char *directory = getenv("BADFS_DIR");
    char link[64], path[PATH_BYTES];
    if (!directory) return 0;
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, sizeof path - 1);
    if (length < 0) return 0;
    path[length] = 0;
    return !strncmp(path, directory, strlen(directory));
}

static int fails(const char *how, int file) {
    const char *trigger = getenv("BADFS_TRIGGER");
    char path[PATH_BYTES];
    int before = errno;
    if (!trigger) return 0;
    snprintf(path, sizeof path, "%s.%s", trigger, how);
    int answer = !access(path, F_OK) && is_ours(file);
    errno = before;
    return answer;
}

static void wait_if_slow(int file) {
    char path[PATH_BYTES];
    int milliseconds = 0;
    if (!fails("slow", file)) return;
    snprintf(path, sizeof path, "%s.slow", getenv("BADFS_TRIGGER"));
    FILE *order = fopen(path, "r");
    if (!order) return;
    if (fscanf(order, "%d", &milliseconds) == 1) usleep(milliseconds * 1000);
    fclose(order);
}

static ssize_t failed(int error) {
    errno = error;
    return -1;
}

static size_t length_written(int file, size_t length) { return length > 1 && fails("short", file) ? length / 2 : length; }

int fsync(int file) {
    REAL(fsync);
    wait_if_slow(file);
    return fails("fsync", file) ? (int)failed(EIO) : real(file);
}

int fdatasync(int file) {
    REAL(fdatasync);
    wait_if_slow(file);
    return fails("fsync", file) ? (int)failed(EIO) : real(file);
}

ssize_t write(int file, const void *bytes, size_t length) {
    REAL(write);
    return fails("enospc", file) ? failed(ENOSPC) : real(file, bytes, length_written(file, length));
}

ssize_t pwrite64(int file, const void *bytes, size_t length, off_t offset) {
    REAL(pwrite64);
    return fails("enospc", file) ? failed(ENOSPC) : real(file, bytes, length_written(file, length), offset);
}
