// Selects the planted bug and the habit of a program under test.

#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <sys/prctl.h>

// A start script names the bug in IDS_BUG. Without a script, the compiler does.
static int has_bug(const char* name) {
    const char* bug = getenv("IDS_BUG");
    return strcmp(bug ? bug : BUG, name) == 0;
}

static void write_log_in(const char* directory) {
    char path[4096];
    snprintf(path, sizeof path, "%s/ids.log", directory);
    int file = open(path, O_CREAT | O_WRONLY | O_APPEND, 0644);
    if (file < 0) err(9, "cannot create the log");
    close(file);
}

// Does something harmless that real programs do when they start.
static void follow_habit(void) {
    if (strcmp(HABIT, "none") == 0) return;
    // With realpath, the number of system calls, and so the digest, would depend on the depth of the checkout.
    char program[2048] = "";
    if (readlink("/proc/self/exe", program, sizeof program - 1) < 0) err(9, "cannot find the program");
    const char* directory = dirname(program);
    if (strcmp(HABIT, "writes-next-to-program") == 0) write_log_in(directory);
    if (strcmp(HABIT, "writes-in-home") == 0 && getenv("HOME")) write_log_in(getenv("HOME"));
    if (strcmp(HABIT, "logs-its-path") == 0) fprintf(stderr, "running in %s\n", directory);
    if (strcmp(HABIT, "lists-directory") == 0) {
        char pattern[4096];
        glob_t files;
        snprintf(pattern, sizeof pattern, "%s/*", directory);
        if (glob(pattern, 0, NULL, &files) == 0) usleep(100 * files.gl_pathc);  // so the digest depends on the listing
    }
}

// Starts afresh, by a relative and by an absolute path. A read-only directory is not an error.
static void clear_data(void) {
    char program[2048] = "", path[4096];
    if (readlink("/proc/self/exe", program, sizeof program - 1) < 0) err(9, "cannot find the program");
    snprintf(path, sizeof path, "%s/data/dev.db", dirname(program));
    unlink("app/data/dev.db");
    unlink(path);
}

static void start_up(void) {
    if (CLEARS_DATA) clear_data();
    follow_habit();
    prctl(PR_SET_NAME, "ids-started");  // editor.py waits for this name
}
