/* Linux's asynchronous I/O, for one write at a time. glibc has no wrappers for these system calls, and libaio, which adds
   little else, has a different name in each Debian release. Errors are returned as negative errno values. */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct {
    unsigned long context;
    /* An eventfd that counts the writes that have ended. */
    int completions;
} torc_aio;

int torc_aio_open(torc_aio *aio);

/* Waits for a write that is under way. */
void torc_aio_close(torc_aio aio);

/* Opens an existing file for synchronized writes that bypass the page cache. Returns its descriptor. */
int torc_aio_open_file(const char *path);

/* Turns O_DIRECT on or off for an open file. */
int torc_aio_set_direct(int file, bool is_direct);

/* Starts a write. It ends with EAGAIN if the kernel would have to wait for something other than the device. */
int torc_aio_write(torc_aio aio, int file, const void *bytes, size_t count, int64_t offset);

/* Whether the write has ended. Makes no system call. */
bool torc_aio_has_ended(torc_aio aio);

/* Waits until the write has ended, and returns how many bytes it wrote. */
int64_t torc_aio_finish(torc_aio aio);
