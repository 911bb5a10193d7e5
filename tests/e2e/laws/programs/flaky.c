// A test for `gyre run`. Without a bug, it passes under every schedule.

#include <sys/random.h>

#include "messages.inc"
#include "variant.inc"

static pthread_mutex_t locks[2] = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_MUTEX_INITIALIZER};
static int total, uses_locks;

static void* add_one(void* first_lock) {
    long first = (long)first_lock;
    if (uses_locks) {
        pthread_mutex_lock(&locks[first]);
        pthread_mutex_lock(&locks[1 - first]);
    }
    int seen = total;
    total = seen + 1;
    if (uses_locks) {
        pthread_mutex_unlock(&locks[1 - first]);
        pthread_mutex_unlock(&locks[first]);
    }
    return NULL;
}

int main(void) {
    start_up();
    uses_locks = !has_bug("races");
    long other_first_lock = has_bug("deadlocks");
    pthread_t one, other;
    pthread_create(&one, NULL, add_one, NULL);
    pthread_create(&other, NULL, add_one, (void*)other_first_lock);
    if (has_bug("sleeps")) {
        usleep(20000);
    } else {
        pthread_join(one, NULL);
        pthread_join(other, NULL);
    }
    unsigned char number;
    if (getrandom(&number, 1, 0) == 1 && has_bug("gambles") && number < 128) errx(1, "error: the number is too small");
    if (total != 2) errx(1, "error: an update is missing");
    puts("ok");
}
