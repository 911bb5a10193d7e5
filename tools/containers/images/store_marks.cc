#include "tools/containers/images/store_marks.h"

#include <unistd.h>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"

namespace gyre {
namespace {

constexpr char kMarks[] = "/marks";

std::string MarkFile(const std::string& store, const std::string& key) {
  return Concat(store, kMarks, "/", DigestOf(key).Hex());
}

}  // namespace

std::string ReadMark(const std::string& store, const std::string& key) {
  return ReadFile(MarkFile(store, key)).value_or("");
}

void WriteMark(const std::string& store, const std::string& key, const std::string& text) {
  if (text.empty()) {
    unlink(MarkFile(store, key).c_str());
  } else if (ReadMark(store, key) != text && MakeDirectories(Concat(store, kMarks)).ok()) {
    WriteFileAtomically(MarkFile(store, key), text).IgnoreError();
  }
}

}  // namespace gyre
