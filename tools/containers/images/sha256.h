// Sha256: the digest by which images, their configurations and their layers are named. One thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace gyre {

class Sha256 {
 public:
  Sha256();
  ~Sha256();
  Sha256(const Sha256&) = delete;
  Sha256& operator=(const Sha256&) = delete;

  void Add(std::string_view bytes);
  // "sha256:" and 64 hexadecimal digits. REQUIRES: it is called once, after the last Add.
  std::string Digest();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

std::string Sha256Of(std::string_view bytes);

}  // namespace gyre
