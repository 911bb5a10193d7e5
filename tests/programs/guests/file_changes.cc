// Changes of files by each call that makes them: what the node finds afterwards. With arguments, the first incarnation
// does what they say (file_ops.h) and waits for its end; tests/unit/host/disk_test.cc cuts its power then.
#include "file_ops.h"
#include "guest.h"

int main(int argc, char** argv) {
  const bool is_first = now_ns() < kMonotonicStart + kSecond;
  say("%s", ListFiles(".").c_str());
  if (argc > 1) {
    for (int i = 1; is_first && i < argc; ++i) RunFileOp(ParseFileOp(argv[i]));
    if (is_first) say("%s", ListFiles(".").c_str());
    pause();
  }
  const char* ops[] = {"create a", "write a 2 3 x", "append a 0 2 y", "writev a 0 1 v", "pwritev a 1 1 w",
                       "dsync a 7 1 d", "rwf-dsync a 8 1 r", "mkdir d", "link a d/b", "symlink a c", "create e",
                       "copy a e", "sendfile a e", "splice e 2 s", "truncate e 15", "truncate-path e 16",
                       "allocate e 17", "punch e 0 2", "map e 15 2 m", "msync e", "fsync e", "fdatasync e", "syncfs e",
                       "sync", "unnamed u 2 t", "exchange u e", "rename u f", "create g", "rename f g", "create h",
                       "write h 0 1 h", "empty h", "remove d/b", "rmdir d"};
  for (const char* op : ops) RunFileOp(ParseFileOp(op));
  const std::string found = ListFiles(".");
  say("%s", found.c_str());
  CHECK(found == "a=1v1w3x2y1d1r c->a e=2t g=2.3x2y1d1r1v1w3x1y2m h=");
}
