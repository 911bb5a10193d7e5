// Sends and parses the messages of the programs in this directory, which are meant to run only inside gyre.

#include <err.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { kWordSize = 64 };

// Copies the first JSON string or number of that name to `value`.
static inline char* read_field(const char* json, const char* name, char* value) {
    char key[kWordSize];
    int length = sprintf(key, "\"%s\":", name);
    const char* start = strstr(json, key) + length;
    sscanf(start + strspn(start, " \""), "%63[^\",}]", value);
    return value;
}

// Responds to a message of the node protocol.
static inline void reply(const char* request, const char* fields) {
    char src[kWordSize], dest[kWordSize], id[kWordSize];
    dprintf(STDOUT_FILENO, "{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{%s,\"in_reply_to\":%s}}\n",
            read_field(request, "dest", dest), read_field(request, "src", src), fields,
            read_field(request, "msg_id", id));
}

static inline void start_thread(void* (*function)(void*), void* argument) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, function, argument) == 0) pthread_detach(thread);
}

// Requests an id over HTTP. Returns 0 after an error or a timeout.
static inline int request_id(const char* host, char* id) {
    struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *address;
    if (getaddrinfo(host, "8000", &hints, &address) != 0) return 0;

    int connection = socket(AF_INET, SOCK_STREAM, 0);
    struct timeval timeout = {.tv_sec = 2};
    setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);

    const char* request = "POST /next HTTP/1.0\r\n\r\n";
    char response[256] = "";
    int ok = connect(connection, address->ai_addr, address->ai_addrlen) == 0 &&
             send(connection, request, strlen(request), MSG_NOSIGNAL) > 0 &&
             recv(connection, response, sizeof response - 1, MSG_WAITALL) > 0;
    freeaddrinfo(address);
    close(connection);
    const char* body = strstr(response, "\r\n\r\n");
    return ok && body && strchr(body + 4, '\n') && sscanf(body, "%63s", id) == 1;
}
