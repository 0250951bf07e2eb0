#define _GNU_SOURCE
#include "caio.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The context is the address of this ring, which the kernel shares with the process (fs/aio.c). */
struct ring {
    unsigned id, count, head, tail, magic, compatible_features, incompatible_features, header_bytes;
    struct io_event events[];
};

static const unsigned ring_magic = 0xa10a10a1;

int torc_aio_open(torc_aio *aio) {
    aio_context_t context = 0;
    if (syscall(SYS_io_setup, 1, &context) != 0) return -errno;
    const struct ring *ring = (const struct ring *)context;
    bool is_known = ring->magic == ring_magic && ring->incompatible_features == 0;
    int completions = is_known ? eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC) : -1;
    if (completions < 0) {
        int code = is_known ? errno : ENOSYS;
        syscall(SYS_io_destroy, context);
        return -code;
    }
    *aio = (torc_aio){.context = context, .completions = completions};
    return 0;
}

void torc_aio_close(torc_aio aio) {
    syscall(SYS_io_destroy, aio.context);
    close(aio.completions);
}

int torc_aio_open_file(const char *path) {
    int file = open(path, O_WRONLY | O_DIRECT | O_DSYNC | O_CLOEXEC);
    return file < 0 ? -errno : file;
}

int torc_aio_set_direct(int file, bool is_direct) {
    int flags = fcntl(file, F_GETFL);
    if (flags < 0 || fcntl(file, F_SETFL, is_direct ? flags | O_DIRECT : flags & ~O_DIRECT) < 0) return -errno;
    return 0;
}

int torc_aio_write(torc_aio aio, int file, const void *bytes, size_t count, int64_t offset) {
    struct iocb request = {
        .aio_lio_opcode = IOCB_CMD_PWRITE,
        .aio_rw_flags = RWF_NOWAIT,
        .aio_fildes = (uint32_t)file,
        .aio_buf = (uintptr_t)bytes,
        .aio_nbytes = count,
        .aio_offset = offset,
        .aio_flags = IOCB_FLAG_RESFD,
        .aio_resfd = (uint32_t)aio.completions,
    };
    struct iocb *requests[] = {&request};
    long submitted = syscall(SYS_io_submit, aio.context, 1, requests);
    return submitted == 1 ? 0 : submitted == 0 ? -EAGAIN : -errno;
}

bool torc_aio_has_ended(torc_aio aio) {
    const struct ring *ring = (const struct ring *)aio.context;
    return __atomic_load_n(&ring->tail, __ATOMIC_ACQUIRE) != ring->head;
}

int64_t torc_aio_finish(torc_aio aio) {
    if (torc_aio_has_ended(aio)) {
        struct ring *ring = (struct ring *)aio.context;
        int64_t result = ring->events[ring->head].res;
        __atomic_store_n(&ring->head, (ring->head + 1) % ring->count, __ATOMIC_RELEASE);
        return result;
    }
    struct io_event event;
    while (syscall(SYS_io_getevents, aio.context, 1, 1, &event, NULL) != 1) {
        if (errno != EINTR) return -errno;
    }
    return event.res;
}
