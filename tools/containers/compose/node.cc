#include "tools/containers/compose/node.h"

#include <algorithm>

#include "tools/base/console.h"
#include "tools/containers/compose/container_files.h"
#include "tools/containers/compose/container_user.h"
#include "tools/containers/compose/environment.h"
#include "tools/containers/compose/mounts.h"
#include "tools/containers/compose/test_folder.h"

namespace gyre::compose {
namespace {

// Entrypoint and command. A service with its own entrypoint does not get the image's command.
Texts WordsOf(const Service& service, const ImageConfig& image) {
  Texts words = service.entrypoint.value_or(image.entrypoint);
  const bool has_own = service.entrypoint && !service.entrypoint->empty();
  if (words == Texts{""}) words.clear();  // Docker's way to reset an entrypoint
  const Texts& command = service.command.empty() && !has_own ? image.command : service.command;
  words.insert(words.end(), command.begin(), command.end());
  return words;
}

HealthCheck HealthOf(const ServiceHealth& own, const ImageConfig& image) {
  if (own.is_disabled) return {};
  HealthCheck health = image.health;
  if (!own.command.empty()) {
    health.command = own.is_for_shell ? image.shell : Texts();
    health.command.insert(health.command.end(), own.command.begin(), own.command.end());
  }
  const std::pair<const std::optional<Duration>*, Duration*> times[] = {{&own.interval, &health.interval},
                                                                        {&own.timeout, &health.timeout},
                                                                        {&own.start_period, &health.start_period},
                                                                        {&own.start_interval, &health.start_interval}};
  for (const auto& [given, time] : times) {
    if (*given && **given > Duration()) *time = **given;  // in Docker, 0 means the default
  }
  if (own.retries.value_or(0) > 0) health.retries = *own.retries;
  return health;
}

// The name of the init system that `program` starts, if that system runs only as process 1. Otherwise "".
std::string_view InitThatNeedsPid1(const ContainerFiles& files, const std::string& program) {
  if (program == "/init" && files.Find("/package/admin/s6-overlay").has_value()) return "s6-overlay";
  return files.Find(program).value_or(program).ends_with("/systemd/systemd") ? "systemd" : "";
}

}  // namespace

ContainerNode MakeNode(const std::string& name, const Service& service, const Image& image, const ComposeFile& file,
                       const Variables& variables, Remarks* remarks) {
  ContainerNode node = {.name = name};
  Container& container = node.container;
  container.image = service.image;
  container.digest = image.digest;
  container.root = image.root;
  container.directory = NormalPath(service.directory.empty() ? image.config.directory : service.directory);
  container.host_name = service.host_name;
  container.mounts = MountsOf(service, image.config, file, variables, remarks);
  container.health = HealthOf(service.health, image.config);
  container.limits = service.limits;
  container.restart = service.restart;
  container.stop = {service.stop_signal.value_or(image.config.stop_signal), service.stop_grace_period};
  container.spared_from = service.spared_from;

  const ContainerFiles files(image.root, container.mounts);
  absl::StatusOr<User> user = FindUser(files, service.user.empty() ? image.config.user : service.user, service.groups);
  if (!user.ok()) {
    remarks->Refuse(service.place, Concat(user.status().message(), " (image ", EscapeForTerminal(service.image), ")."));
    return node;
  }
  container.user = *std::move(user);
  for (const ServiceHook& hook : service.after_start) {
    container.after_start.push_back(hook.command);
    if (hook.user.empty() || FindUser(files, hook.user, service.groups).value_or(User()) == container.user) continue;
    remarks->Note(hook.place, Concat("this command runs as the user of ", EscapeForTerminal(service.name), ", not as ",
                                     EscapeForTerminal(hook.user), "."));
  }
  container.test_commands = FindTestCommands(files, service.name, service.place, remarks);

  const std::string host_name = service.host_name.empty() ? name : service.host_name;
  node.program.env = EnvironmentOf(service, image, host_name, container.user.home, variables, remarks);
  Texts words = WordsOf(service, image.config);
  if (words.empty()) {
    remarks->Refuse(service.place,
                    Concat("the image ", EscapeForTerminal(service.image), " has no default command; give ",
                           EscapeForTerminal(service.name), " a command."));
    return node;
  }
  if (const std::string_view init = InitThatNeedsPid1(files, words[0]); !init.empty()) {
    remarks->Refuse(service.place, Concat(EscapeForTerminal(service.name), " starts ", init,
                                          ", which must run as process 1, and cannot under gyre; give the service an "
                                          "entrypoint that starts its program directly."));
  }
  node.program.bin = words[0];
  node.program.args.assign(words.begin() + 1, words.end());
  return node;
}

}  // namespace gyre::compose
