// A workload program for ids.c, without a library.
// usage: load [built-in]    (built-in: use gyre's checker)

#include "messages.inc"

static void check_history(int gyre, char* history) {
    static char ids[65536][kWordSize];
    char* operation = strstr(history, "\"f\":");
    for (int index = 0; operation; index++) {
        char* next = strstr(operation + 1, "\"f\":");
        if (next) next[-1] = '\0';
        ids[index][0] = '\0';
        if (strstr(operation, "\"result\":")) read_field(operation, "result", ids[index]);
        for (int i = 0; ids[index][0] && i < index; i++) {
            if (strcmp(ids[i], ids[index]) != 0) continue;
            dprintf(gyre,
                    "{\"violation\":{\"message\":\"the id %s was given twice\",\"ops\":[%d,%d],"
                    "\"where\":\"load.c:%d\"}}\n",
                    ids[i], i, index, __LINE__);
            return;
        }
        operation = next;
    }
    dprintf(gyre, "{\"violation\":null}\n");
}

static void* invoke(void* request) {
    char node[kWordSize], id[kWordSize], fields[256];
    if (request_id(read_field(request, "node", node), id)) {
        sprintf(fields, "\"type\":\"invoke_ok\",\"outcome\":\"ok\",\"result\":\"%s\"", id);
        reply(request, fields);
    } else {
        reply(request, "\"type\":\"invoke_ok\",\"outcome\":\"unknown\",\"error\":\"no response\"");
    }
    free(request);
    return NULL;
}

int main(int argc, char** argv) {
    const char* descriptor = getenv("GYRE_WORKLOAD_FD");  // not set in a client
    int gyre = descriptor ? atoi(descriptor) : STDIN_FILENO;
    const char* methods = argc > 1 ? "[\"invoke\"],\"checker\":\"unique-ids\"" : "[\"generate\",\"invoke\",\"check\"]";
    FILE* input = fdopen(gyre, "r");
    char *line = NULL, type[kWordSize];
    for (size_t size = 0; getline(&line, &size, input) > 0;) {
        read_field(line, "type", type);
        if (strcmp(type, "describe") == 0) dprintf(gyre, "{\"workload\":{\"version\":1,\"methods\":%s}}\n", methods);
        if (strcmp(type, "generate") == 0) dprintf(gyre, "{\"op\":{\"f\":\"generate\"}}\n");
        if (strcmp(type, "check") == 0) check_history(gyre, line);
        if (strcmp(type, "init") == 0) reply(line, "\"type\":\"init_ok\"");
        if (strcmp(type, "invoke") == 0) start_thread(invoke, strdup(line));
    }
}
