/* The least that a durable write on three nodes costs: three processes that only forward, sync and answer.

     floor leader PORT FOLDER
     floor third LEADER_PORT FOLDER
     floor entry LEADER_PORT FOLDER PORT

   The entry takes clients on PORT, and forwards all that they have sent to the leader as one batch. The leader sends it to both
   others, and all three write it into a file that has its blocks already, and sync. The entry answers once it and the leader have
   synced, which takes one round trip. It then reads the next batch. No command is parsed or run, and every answer is +OK. */
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

enum { FILE_BYTES = 16 << 20, BATCH_BYTES = 4 << 20, READ_BYTES = 64 << 10, CLIENTS = 1024 };
enum kind { FROM_ENTRY, FROM_THIRD, FORWARD, APPEND, SYNCED, ACKNOWLEDGE };
static const char OK[5] = "+OK\r\n";

struct message {
    enum kind kind;
    int length;
    char requests[];
};

/* `buffer` has what was read and is not handled yet, from `start` to `end`. */
struct link {
    int socket, start, end;
    char *buffer;
};

struct client {
    int owed, is_after_star, has_greeted;
};

static int log_file;

static void check(int is_well, const char *what)
{
    if (!is_well) {
        perror(what);
        exit(1);
    }
}

static int without_delay(int socket)
{
    check(socket >= 0 && !setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int) { 1 }, sizeof(int)), "socket");
    return socket;
}

static struct sockaddr_in loopback(const char *port)
{
    return (struct sockaddr_in) { .sin_family = AF_INET, .sin_port = htons(atoi(port)), .sin_addr = { htonl(INADDR_LOOPBACK) } };
}

static int listen_on(const char *port)
{
    struct sockaddr_in address = loopback(port);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    check(!bind(listener, (struct sockaddr *)&address, sizeof address) && !listen(listener, CLIENTS), "listen");
    puts("listening");
    fflush(stdout);
    return listener;
}

static void open_log(const char *folder, const char *name)
{
    static char zeros[FILE_BYTES];
    check(!chdir(folder) && (log_file = open(name, O_WRONLY | O_CREAT, 0644)) >= 0, name);
    for (int at = 0; at < FILE_BYTES; at += READ_BYTES)
        check(write(log_file, zeros, READ_BYTES) == READ_BYTES, name);
    check(!fsync(log_file), name);
}

static void log_durably(const struct message *message)
{
    static off_t offset;
    if (offset + message->length > FILE_BYTES)
        offset = 0;
    check(pwrite(log_file, message->requests, message->length, offset) == message->length && !fdatasync(log_file), "log");
    offset += message->length;
}

static long size_of(const struct message *message) { return sizeof *message + message->length; }

static void send_as(enum kind kind, struct message *message, struct link *link)
{
    message->kind = kind;
    check(write(link->socket, message, size_of(message)) == size_of(message), "write");
}

static void tell(enum kind kind, struct link *link) { send_as(kind, &(struct message) { .length = 0 }, link); }

/* The message is valid until the next call. */
static struct message *receive(struct link *link)
{
    for (;;) {
        struct message *message = (struct message *)(link->buffer + link->start);
        long have = link->end - link->start;
        if (have >= (long)sizeof *message && have >= size_of(message)) {
            link->start += size_of(message);
            return message;
        }
        if (link->start)
            memmove(link->buffer, message, have);
        long count = read(link->socket, link->buffer + have, 2 * BATCH_BYTES - have);
        check(count > 0, "read");
        link->start = 0, link->end = have + count;
    }
}

static struct link link_over(int socket) { return (struct link) { without_delay(socket), 0, 0, malloc(2 * BATCH_BYTES) }; }

static struct link join(const char *port, enum kind role)
{
    struct sockaddr_in address = loopback(port);
    struct link leader = link_over(socket(AF_INET, SOCK_STREAM, 0));
    check(!connect(leader.socket, (struct sockaddr *)&address, sizeof address), "connect");
    tell(role, &leader);
    return leader;
}

static void follow(struct link *leader)
{
    log_durably(receive(leader));
    tell(ACKNOWLEDGE, leader);
}

static void lead(int listener)
{
    struct link links[2];
    struct pollfd polled[2];
    for (int count = 0; count < 2; count++) {
        struct link link = link_over(accept(listener, NULL, NULL));
        int role = receive(&link)->kind;
        links[role] = link, polled[role] = (struct pollfd) { link.socket, POLLIN, 0 };
    }
    while (poll(polled, 2, -1) > 0)
        for (int at = 0; at < 2; at++)
            for (int is_ready = polled[at].revents; is_ready || links[at].start < links[at].end; is_ready = 0) {
                struct message *message = receive(links + at);
                if (message->kind != FORWARD)
                    continue;
                send_as(APPEND, message, links + FROM_ENTRY);
                send_as(APPEND, message, links + FROM_THIRD);
                log_durably(message);
                tell(SYNCED, links + FROM_ENTRY);
            }
}

/* A command begins with a star and a digit. The greeting may be inline. */
static void count_commands(struct client *client, const char *bytes, const char *end)
{
    client->owed = client->is_after_star && *bytes >= '0' && *bytes <= '9';
    for (const char *star = bytes; (star = memchr(star, '*', end - 1 - star)); star++)
        client->owed += star[1] >= '0' && star[1] <= '9';
    client->is_after_star = end[-1] == '*';
    if (!client->has_greeted)
        client->owed = client->has_greeted = 1;
}

static void serve(int listener, struct link *leader)
{
    static struct client clients[CLIENTS];
    static char answers[READ_BYTES * sizeof OK];
    for (char *answer = answers; answer < answers + sizeof answers; answer += sizeof OK)
        memcpy(answer, OK, sizeof OK);
    struct message *batch = malloc(sizeof *batch + BATCH_BYTES);
    struct epoll_event events[BATCH_BYTES / READ_BYTES];
    int poll = epoll_create1(0);
    epoll_ctl(poll, EPOLL_CTL_ADD, listener, &(struct epoll_event) { EPOLLIN, { .fd = listener } });
    for (int ready; (ready = epoll_wait(poll, events, BATCH_BYTES / READ_BYTES, -1)) > 0;) {
        batch->length = 0;
        for (int at = 0; at < ready; at++) {
            int socket = events[at].data.fd;
            if (socket == listener) {
                check((socket = without_delay(accept(listener, NULL, NULL))) < CLIENTS, "accept");
                clients[socket] = (struct client) { 0 };
                epoll_ctl(poll, EPOLL_CTL_ADD, socket, &(struct epoll_event) { EPOLLIN, { .fd = socket } });
                continue;
            }
            char *bytes = batch->requests + batch->length;
            long count = read(socket, bytes, READ_BYTES);
            if (count <= 0) {
                close(socket);
                continue;
            }
            count_commands(clients + socket, bytes, bytes + count);
            batch->length += count;
        }
        if (!batch->length)
            continue;
        batch->length = (batch->length + 7) & ~7;
        send_as(FORWARD, batch, leader);
        follow(leader);
        check(receive(leader)->kind == SYNCED, "order");
        for (int at = 0; at < ready; at++) {
            int socket = events[at].data.fd;
            long count = clients[socket].owed * sizeof OK;
            check(!count || write(socket, answers, count) == count, "answer");
            clients[socket].owed = 0;
        }
    }
}

int main(int count, char **words)
{
    check(count >= 4 && count == 4 + !strcmp(words[1], "entry"), "usage: floor leader|third|entry PORT FOLDER [PORT]");
    open_log(words[3], words[1]);
    if (!strcmp(words[1], "leader")) {
        lead(listen_on(words[2]));
    } else if (!strcmp(words[1], "third")) {
        for (struct link leader = join(words[2], FROM_THIRD);;)
            follow(&leader);
    } else {
        struct link leader = join(words[2], FROM_ENTRY);
        serve(listen_on(words[4]), &leader);
    }
}
