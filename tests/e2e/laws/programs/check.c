// A test that tolerates outages. It requests ids until it has five, which must all differ.
// usage: check HOST

#include "messages.inc"

enum { kIdCount = 5, kIntervalMs = 400 };

int main(int argc, char** argv) {
    if (argc != 2) errx(2, "usage: check HOST");
    char ids[kIdCount][kWordSize];
    for (int count = 0; count < kIdCount; count++) {
        for (long wait_ms = kIntervalMs; !request_id(argv[1], ids[count]); wait_ms *= 2) usleep(wait_ms * 1000);
        for (int i = 0; i < count; i++) {
            if (strcmp(ids[i], ids[count]) == 0) errx(1, "error: the id %s was given twice", ids[i]);
        }
        usleep(kIntervalMs * 1000);
    }
}
