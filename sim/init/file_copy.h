// Copies files into and out of a container. This code runs inside the container, so no path or symbolic link can lead
// outside.
#pragma once

#include <string>

#include "sim/init/orders.h"

namespace gyre {

// A copy is `put ID DIRECTORY`, then `entry ID TYPE MODE USER GROUP TIME PATH DATA` for each file, then `end ID`. TYPE
// is d, f, l (symbolic link) or h (hard link). The response is `done ID ERRNO PATH`.
class FileReceiver {
 public:
  void Handle(const Strings& words);

 private:
  std::string directory_;
  int error_ = 0;
  std::string failed_path_;
};

// Responds to `get ID PATH DEPTH` with entries like those above, and with `done`. For the DEPTH "stat", it sends one
// entry, whose DATA is the size.
void SendFiles(const Strings& words);

}  // namespace gyre
