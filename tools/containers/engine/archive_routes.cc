// The endpoints of `docker cp` (routes.h).
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "sim/base/concat.h"
#include "tools/containers/engine/lifecycle.h"
#include "tools/containers/engine/routes.h"

namespace gyre::docker {
namespace {

absl::Status CopyError(const ApiRequest& request, int error, const std::string& path) {
  if (error == EFBIG) return ArchiveTooLarge();
  if (error == ENOENT) {
    return absl::NotFoundError(Concat("Could not find the file ", path, " in container ", request.name));
  }
  const std::string message =
      error == ESRCH ? "the container ended during the copy" : Concat(path, ": ", strerror(error));
  if (error == ENOSPC) return absl::ResourceExhaustedError(Concat(message, "; raise --max-files."));
  if (error == EROFS) return absl::PermissionDeniedError(message);
  return error == ENOTDIR ? absl::InvalidArgumentError(message) : absl::InternalError(message);
}

// Sends `verb ID PATH mode`, and returns the id. `done` is called if the transfer succeeds.
absl::StatusOr<std::string> BeginTransfer(const ApiRequest& request, const char* verb, const char* mode,
                                          const std::function<void(const std::vector<CopiedFile>&)>& done) {
  DockerContainer& container = *request.container;
  const std::string path = request.call->Query("path");
  if (path.empty()) return absl::InvalidArgumentError("path cannot be empty");
  if (container.is_ryuk()) return CopyError(request, ENOENT, path);
  if (container.state == DockerContainer::State::kPaused) {
    return absl::UnimplementedError("Files cannot be copied while their container is paused.");
  }
  if (container.state == DockerContainer::State::kRestarting) {
    return absl::FailedPreconditionError(Concat("container ", container.id, " is restarting"));
  }
  const Lifecycle lifecycle(&request.engine, request.container);
  if (absl::Status booted = lifecycle.Boot(); !booted.ok()) return booted;
  std::string id = Concat(++request.engine.ids);
  container.transfers[id].on_done = [request, done](const std::vector<CopiedFile>& files, int error,
                                                    const std::string& failed) {
    if (error == 0) return done(files);
    request.engine.Fail(request.call.get(), CopyError(request, error, failed));
  };
  lifecycle.Tell({verb, id, path.starts_with('/') ? path : "/" + path, mode});
  return id;
}

std::string PathStatHeader(const ApiRequest& request, const CopiedFile& file, int64_t size) {
  // The bits of Go's fs.FileMode.
  constexpr int64_t kDirectoryBit = int64_t{1} << 31;
  constexpr int64_t kSymlinkBit = int64_t{1} << 27;
  const int64_t type = file.type == 'd' ? kDirectoryBit : file.type == 'l' ? kSymlinkBit : 0;
  const std::filesystem::path parent = (std::filesystem::path("/") / request.call->Query("path")).parent_path();
  const Json stat =
      Json::ObjectOf({{"name", file.path},
                      {"size", size},
                      {"mode", type | (file.mode & 0777)},
                      {"mtime", TimeText(file.time * 1'000'000'000)},
                      {"linkTarget", file.type == 'l' ? (parent / file.data).lexically_normal().string() : ""}});
  return Concat("X-Docker-Container-Path-Stat: ", absl::Base64Escape(stat.Dump()), "\r\n");
}

absl::Status GetArchive(const ApiRequest& request) {
  const bool is_head = request.call->method == "HEAD";
  const auto respond = [request, is_head](const std::vector<CopiedFile>& files) {
    if (files.empty()) {
      return request.engine.Fail(request.call.get(), absl::UnimplementedError("Devices and pipes cannot be copied."));
    }
    int64_t size = std::ssize(files[0].data);
    if (is_head && files[0].type != 'l' && !absl::SimpleAtoi(files[0].data, &size)) size = 0;
    request.call->Respond(200, is_head ? "" : WriteTar(files),
                          Concat(PathStatHeader(request, files[0], size), "Content-Type: application/x-tar\r\n"));
  };
  return BeginTransfer(request, "get", is_head ? "stat" : "tree", respond).status();
}

absl::Status PutArchive(const ApiRequest& request) {
  absl::StatusOr<std::vector<CopiedFile>> files = ReadTar(std::exchange(request.call->body, {}));
  if (!files.ok()) return files.status();
  const absl::StatusOr<std::string> id =
      BeginTransfer(request, "put", "", [call = request.call](const std::vector<CopiedFile>&) { call->Respond(200); });
  if (!id.ok()) return id.status();
  const Lifecycle lifecycle(&request.engine, request.container);
  const User& user = request.container->settings().user;
  const bool is_users = request.call->Flag("copyUIDGID") && !TextField(request.container->request, "User").empty();
  for (CopiedFile& file : *files) {
    if (file.path == ".") continue;  // the destination keeps its owner and mode
    lifecycle.Tell({"entry", *id, std::string(1, file.type), Concat(file.mode), Concat(is_users ? user.id : file.user),
                    Concat(is_users ? user.group : file.group), Concat(file.time), file.path, std::move(file.data)});
  }
  lifecycle.Tell({"end", *id});
  return absl::OkStatus();
}

}  // namespace

absl::Span<const ApiRoute> ArchiveRoutes() {
  static constexpr ApiRoute kRoutes[] = {
      {"GET", "/containers/*/archive", GetArchive},
      {"HEAD", "/containers/*/archive", GetArchive},
      {"PUT", "/containers/*/archive", PutArchive},
  };
  return kRoutes;
}

}  // namespace gyre::docker
