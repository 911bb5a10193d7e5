#include "tools/store/store_size.h"

#include <cstdint>

#include "absl/strings/numbers.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"

namespace gyre {

std::string NoteOfStoreSize(const std::string& store, const std::string& path) {
  constexpr int64_t kLargeStoreBytes = int64_t{2} << 30;
  // The bytes that can be added before the store is measured again. The .gitignore of every release hides this name.
  const std::string counter = store + "/.latest-headroom";
  int64_t headroom = 0;
  if (!absl::SimpleAtoi(ReadFile(counter).value_or(""), &headroom)) headroom = 0;
  headroom -= BytesBelow(path);
  const int64_t size = headroom > 0 ? 0 : BytesBelow(store);
  if (headroom <= 0) headroom = size < kLargeStoreBytes ? kLargeStoreBytes - size : size;
  WriteFileAtomically(counter, Concat(headroom)).IgnoreError();
  if (size < kLargeStoreBytes) return "";
  return EscapeForTerminal(Concat("The store has grown to ", size >> 30,
                                  " GiB, and gyre never deletes a run. To delete ", "those older than a week: find ",
                                  ShellWord(store),
                                  " -mindepth 2 -maxdepth 2 -name '[0-9]*T*' -mtime +7 -exec rm -r {} +"));
}

}  // namespace gyre
