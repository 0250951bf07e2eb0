/* A closed loop of any commands, and subscribers to what they publish: what neither torc bench nor redis-benchmark can send.

     commands PORT DATABASE CONNECTIONS PIPELINE MILLISECONDS KEYS WAIT SUBSCRIBERS PORT[,PORT…] MESSAGE_BYTES COUNT COMMAND…

   Each connection sends the COMMANDs (in RESP) in turn, again and again; ######## in them is the number of a key that no other
   connection has, drawn anew for each round, and each ???????? is any number below KEYS. A COMMAND may hold several commands,
   such as a transaction, and counts as one. With WAIT 1 a `WAIT 1 0` ends each batch, and with WAIT 2 a `WAITAOF 1 1 0` follows
   its replies. Subscribers listen to `news` at the ports of the list; a message is done when all of them have it. The run ends
   after MILLISECONDS, or after COUNT commands unless that is 0. Prints commands a second, and their number. An error or a null
   ends the run: what does not work is not fast. */
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { DIGITS = 8, EVENTS = 1024, SILENCE_MS = 10000, FIRST_COMMAND = 12 };
enum { WAIT_IN_BATCH = 1, WAITAOF_AFTER_REPLIES = 2 };
static const char WAITAOF[] = "WAITAOF 1 1 0\r\n";
static const char WAIT[] = "*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$1\r\n0\r\n";

struct link {
    int socket, awaited, next, owes_waitaof;
    long key, length, unread;
    char kind; /* of the line that is being read */
};

static struct link *links;
static char **commands, buffer[1 << 18];
static long *reply_counts, command_count, connections, pipeline, keys, waits;

static void fail(const char *why)
{
    fprintf(stderr, "%.150s\n", why);
    exit(1);
}

static double now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static long receive(struct link *link)
{
    long length = read(link->socket, buffer, sizeof buffer - 1);
    if (length <= 0)
        fail("a connection was closed");
    buffer[length] = 0;
    return length;
}

/* Connects, and has the greeting answered in so many lines. */
static void begin(struct link *link, int port, const char *greeting, int lines)
{
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = { htonl(INADDR_LOOPBACK) } };
    link->socket = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(link->socket, IPPROTO_TCP, TCP_NODELAY, &(int) { 1 }, sizeof(int));
    if (connect(link->socket, (struct sockaddr *)&address, sizeof address) || write(link->socket, greeting, strlen(greeting)) < 0)
        fail("no connection");
    while (lines > 0) {
        for (long at = receive(link); at--;)
            lines -= buffer[at] == '\n';
        if (buffer[0] == '-')
            fail(buffer);
    }
}

static void write_number(char *digits, long number)
{
    for (int at = DIGITS; at--; number /= 10)
        digits[at] = '0' + number % 10;
}

/* Each command is an array, and no argument begins with a star and a digit. */
static long count_commands(const char *text)
{
    long count = 0;
    for (; (text = strchr(text, '*')); text++)
        count += text[1] >= '0' && text[1] <= '9';
    return count;
}

static void send_batch(struct link *link)
{
    char *end = buffer;
    link->awaited = waits == WAIT_IN_BATCH;
    link->owes_waitaof = waits == WAITAOF_AFTER_REPLIES;
    for (int count = 0; count < pipeline; count++) {
        if (link->next == 0)
            link->key = lrand48() % (keys / connections) * connections + (link - links);
        char *command = end;
        end = stpcpy(end, commands[link->next]);
        link->awaited += reply_counts[link->next];
        link->next = (link->next + 1) % command_count;
        for (char *digits = command; (digits = strchr(digits, '#'));)
            write_number(digits, link->key);
        for (char *digits = command; (digits = strchr(digits, '?'));)
            write_number(digits, lrand48() % keys);
    }
    if (waits == WAIT_IN_BATCH)
        end = stpcpy(end, WAIT);
    if (write(link->socket, buffer, end - buffer) != end - buffer)
        fail("a batch could not be sent");
}

/* Within the batch it would make the replicas acknowledge before their sync, and the next acknowledgement comes up to a second later. */
static void send_waitaof(struct link *link)
{
    link->awaited = 1, link->owes_waitaof = 0;
    if (write(link->socket, WAITAOF, sizeof WAITAOF - 1) != sizeof WAITAOF - 1)
        fail("WAITAOF could not be sent");
}

/* The elements of an array are awaited in its place; a value has come when its last byte has. */
static void read_replies(struct link *link)
{
    for (char *at = buffer, *end = buffer + receive(link); at < end; at++) {
        if (link->unread) {
            long here = link->unread < end - at ? link->unread : end - at;
            at += here - 1;
            link->awaited -= !(link->unread -= here);
        } else if (!link->kind) {
            if (*at == '-')
                fail(at);
            link->kind = *at, link->length = 0;
        } else if (*at == '\n') {
            if (link->kind == '$')
                link->unread = link->length + 2;
            else
                link->awaited += link->length - 1;
            link->kind = 0;
        } else if ((link->kind == '$' || link->kind == '*') && *at != '\r') {
            if (*at == '-')
                fail("a reply is null");
            link->length = 10 * link->length + *at - '0';
        }
    }
}

int main(int count, char **words)
{
    if (count <= FIRST_COMMAND)
        fail("too few arguments");
    connections = atol(words[3]), pipeline = atol(words[4]), keys = atol(words[6]), waits = atol(words[7]);
    commands = words + FIRST_COMMAND, command_count = count - FIRST_COMMAND;
    reply_counts = calloc(command_count, sizeof *reply_counts);
    for (int at = 0; at < command_count; at++) {
        if (strlen(commands[at]) * pipeline + sizeof WAIT > sizeof buffer)
            fail("a batch is too long");
        reply_counts[at] = count_commands(commands[at]);
    }
    long wanted = atol(words[11]);
    srand48(wanted ? wanted : getpid());
    long subscribers = atol(words[8]), bytes_each = subscribers * atol(words[10]), sent = 0, heard = 0;
    int poll = epoll_create1(0);
    char select[32], *ports = words[9];
    snprintf(select, sizeof select, "SELECT %s\r\n", words[2]);
    links = calloc(connections + subscribers, sizeof *links);
    for (int at = 0; at < connections + subscribers; at++) {
        if (at < connections)
            begin(links + at, atoi(words[1]), select, 1);
        else {
            begin(links + at, strtol(ports, &ports, 10), "SUBSCRIBE news\r\n", 6);
            ports = *ports ? ports + 1 : words[9];
        }
        epoll_ctl(poll, EPOLL_CTL_ADD, links[at].socket, &(struct epoll_event) { EPOLLIN, { .ptr = links + at } });
    }

    double began = now(), end = began + atol(words[5]) / 1e3;
    for (;;) {
        int is_over = wanted ? sent >= wanted : now() > end, is_busy = heard < sent * bytes_each;
        for (struct link *link = links; link < links + connections; link++) {
            if (!link->awaited && link->owes_waitaof)
                send_waitaof(link);
            /* Publishers stay two batches ahead of the subscribers at most, and a round is finished: no lock stays taken. */
            if (!link->awaited && (!is_over || link->next) && heard >= (sent - 2 * connections * pipeline) * bytes_each) {
                send_batch(link);
                sent += pipeline;
            }
            is_busy |= link->awaited;
        }
        if (!is_busy)
            break;
        struct epoll_event events[EVENTS];
        int ready = epoll_wait(poll, events, EVENTS, SILENCE_MS);
        if (ready == 0)
            fail("replies or messages are missing");
        for (int at = 0; at < ready; at++) {
            struct link *link = events[at].data.ptr;
            if (link < links + connections)
                read_replies(link);
            else
                heard += receive(link);
        }
    }
    if (heard != sent * bytes_each)
        fail("more was heard than published");
    printf("%f %ld\n", sent / (now() - began), sent);
}
