// Hands out unique ids. The size of the file `count` is the counter.
// usage: ids | ids server PORT | ids proxy HOST

#include <assert.h>
#include <signal.h>

#include "messages.inc"
#include "variant.inc"

static const char* backend;  // only in a proxy

static void open_counter(void) {
    start_up();
    if (has_bug("forgets")) unlink("count");
    if (has_bug("locks") && open("lock", O_CREAT | O_EXCL, 0644) < 0) errx(3, "error: the lock file exists");
    if (has_bug("needs-cache") && !gethostbyname("cache")) errx(4, "error: the service cache does not exist");
    close(open("count", O_CREAT | O_WRONLY, 0644));
    sync();
    fputs("started\n", stderr);
}

static int next_id(const char* node, char* id) {
    int file = open("count", O_WRONLY | O_APPEND);
    int ok = write(file, ".", 1) == 1 && (has_bug("unsynced") || fsync(file) == 0);
    long count = lseek(file, 0, SEEK_END);
    close(file);
    assert(!has_bug("aborts") || count < 3);
    sprintf(id, "%.32s-%ld", node, has_bug("wraps") ? count % 2 : count);
    return ok;
}

static void run_node(void) {
    char line[4096], self[kWordSize], id[kWordSize], fields[256];
    while (fgets(line, sizeof line, stdin)) {
        if (strstr(line, "\"init\"")) {
            reply(line, "\"type\":\"init_ok\"");
        } else if (next_id(read_field(line, "dest", self), id)) {
            sprintf(fields, "\"type\":\"generate_ok\",\"id\":\"%s\"", id);
            reply(line, fields);
        } else {
            reply(line, "\"type\":\"error\",\"code\":13");
        }
    }
}

static int next_id_of_server(char* id) {
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    char self[kWordSize];
    gethostname(self, sizeof self);
    pthread_mutex_lock(&mutex);
    int ok = next_id(self, id);
    pthread_mutex_unlock(&mutex);
    return ok;
}

static void* respond(void* argument) {
    int connection = (long)argument;
    char request[512], id[kWordSize];
    if (read(connection, request, sizeof request) > 0 && (backend ? request_id(backend, id) : next_id_of_server(id))) {
        dprintf(connection, "HTTP/1.0 200 OK\r\nContent-Length: %zu\r\n\r\n%s\n", strlen(id) + 1, id);
    }
    close(connection);
    return NULL;
}

static void run_server(const char* port) {
    if (atoi(port) == 0) errx(5, "error: '%s' is not a port", port);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(port))};
    int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    if (bind(listener, (struct sockaddr*)&address, sizeof address) || listen(listener, 128)) err(5, "cannot listen");
    for (;;) {
        long connection = accept(listener, NULL, NULL);
        if (connection >= 0) start_thread(respond, (void*)connection);
    }
}

int main(int argc, char** argv) {
    signal(SIGPIPE, SIG_IGN);
    if (argc == 1) {
        open_counter();
        run_node();
    } else if (argc == 3 && strcmp(argv[1], "server") == 0) {
        open_counter();
        run_server(argv[2]);
    } else if (argc == 3 && strcmp(argv[1], "proxy") == 0) {
        backend = argv[2];
        run_server("8000");
    } else {
        errx(5, "error: wrong arguments");
    }
}
