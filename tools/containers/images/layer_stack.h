// LayerStack: merges the layers of an image into one directory. One thread.
#pragma once

#include <map>
#include <string>

#include "absl/status/status.h"
#include "sim/base/scoped_fd.h"
#include "tools/containers/images/layer.h"

namespace gyre {

class LayerStack {
 public:
  // `root` is the absolute path of an empty directory.
  explicit LayerStack(const std::string& root);

  // Applies a layer on top of the earlier layers. Moves the files out of the layer's directory.
  absl::Status Put(const Layer& layer);
  // Gives all directories their owners, modes and times. REQUIRES: it is called once, after the last layer.
  absl::Status Finish();
  // Whether every file has the owner that the image names.
  bool owners_kept() const { return owners_kept_; }

 private:
  void ApplyWhiteouts(const Layer& layer);
  void Remove(int parent, const std::string& name, const std::string& path);
  absl::Status Merge(const Layer& layer, const std::string& directory);
  absl::Status Move(const Layer& layer, int from, int to, const Place& place);

  const ScopedFd root_;
  std::map<std::string, FileFacts> directories_;  // the directories that any layer lists
  bool owners_kept_ = true;
};

}  // namespace gyre
