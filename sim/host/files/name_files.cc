#include "sim/host/files/name_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/file.h"
#include "sim/base/open_in_root.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

using HostNames = std::vector<std::string>;

std::string HostNameOf(const NodeState& node) {
  const bool has_own = node.spec->container.has_value() && !node.spec->container->host_name.empty();
  return has_own ? node.spec->container->host_name : node.name;
}

// The names that Docker writes into a container's own /etc/hosts. The first is what `hostname -f` prints.
HostNames OwnNames(const NodeState& node, const ContainerNetwork& network) {
  HostNames names = {HostNameOf(node)};
  if (!network.domain_name.empty()) absl::StrAppend(&names[0], ".", network.domain_name);
  if (const size_t dot = names[0].find('.'); dot != std::string::npos) names.push_back(names[0].substr(0, dot));
  return names;
}

// The names of the node with that index, but for those in `taken`.
HostNames NamesOf(const HostConfig& config, uint32_t index, const HostNames& taken) {
  HostNames names = {config.nodes[index]};
  const auto others = config.other_names.find(names[0]);
  if (others != config.other_names.end()) names.insert(names.end(), others->second.begin(), others->second.end());
  std::erase_if(names, [&](const std::string& name) { return std::ranges::find(taken, name) != taken.end(); });
  return names;
}

// The lines for the node with that index, with the addresses at which `viewer` reaches it.
std::string LinesOf(const NodeState& viewer, uint32_t index, const HostNames& names) {
  const Attachment own = viewer.config->AttachmentOf(viewer.index);
  const Attachment other = viewer.config->AttachmentOf(index);
  if (own == Attachment::kNone || other == Attachment::kNone || names.empty()) return "";
  const NameScope scope = NameScopeOf(index);
  if (scope == NameScope::kNone || (scope != NameScope::kAll && viewer.spec->container.has_value())) return "";
  const uint32_t address = AddressOfNode(index);
  const std::string line = absl::StrCat("\t", absl::StrJoin(names, " "), "\n");
  const bool has_six = own == Attachment::kBoth && other == Attachment::kBoth;
  return absl::StrCat(AddressText(address), line, has_six ? SixText(address) + line : "");
}

enum class HostList : uint8_t { kOwnName, kHostsFile, kDns };

// Some resolvers, such as Netty's, read /etc/hosts only once. They would keep an address that has changed.
bool IsListed(const NodeState& viewer, uint32_t index, HostList list) {
  if (list == HostList::kDns || index == viewer.index || !HasNameServer(viewer)) return true;
  if (list == HostList::kOwnName) return false;
  const bool is_tested = viewer.spec->container.has_value() || IsServer(*viewer.spec);
  return !(is_tested && viewer.config->addresses_change) && LookupTimeOf(index) == Duration();
}

// Docker's file has no other containers, so scripts take its last line for the container's own. That stays true, and
// no earlier line has the container's host name.
std::string HostsOfContainer(const NodeState& node, const ContainerNetwork& network, HostList list) {
  std::string hosts = "fe00::\tip6-localnet\nff00::\tip6-mcastprefix\nff02::1\tip6-allnodes\nff02::2\tip6-allrouters\n";
  HostNames own = OwnNames(node, network);
  if (node.config->known_hosts) {
    const KnownHosts known = node.config->known_hosts(node.index);
    return list == HostList::kDns ? known.in_dns : hosts + known.in_file + LinesOf(node, node.index, own);
  }
  for (uint32_t index = 0; index < node.config->nodes.size(); ++index) {
    if (index == node.index || !IsListed(node, index, list)) continue;
    hosts += LinesOf(node, index, NamesOf(*node.config, index, own));
  }
  const HostNames others = NamesOf(*node.config, node.index, own);
  own.insert(own.end(), others.begin(), others.end());
  return hosts + LinesOf(node, node.index, own);
}

constexpr char kLocalHosts[] = "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n";

std::string Hosts(const NodeState& node, HostList list) {
  std::string hosts = kLocalHosts;
  if (const auto& container = node.spec->container) {
    return hosts + HostsOfContainer(node, container->network, list);
  }
  // As with Docker, a test does not resolve the names of the containers that it has created.
  for (uint32_t index = 0; index < (node.config->known_hosts ? 1 : node.config->nodes.size()); ++index) {
    if (IsListed(node, index, list)) hosts += LinesOf(node, index, NamesOf(*node.config, index, {}));
  }
  return hosts;
}

std::string NameServices(NodeState& node) {
  return absl::StrCat("passwd: files\ngroup: files\nhosts: files", HasNameServer(node) ? " dns\n" : "\n");
}

// Of a name's addresses those of IPv4 come first: many servers listen on no others. The rest is the C library's table,
// which no longer holds where a file has such a line.
std::string AddressOrder(NodeState&) {
  return "precedence ::1/128 50\nprecedence ::/0 40\nprecedence 2002::/16 30\nprecedence ::/96 20\n"
         "precedence ::ffff:0:0/96 100\n";
}

std::string HostName(NodeState& node) { return HostNameOf(node) + "\n"; }

std::string NameServers(NodeState& node) {
  return HasNameServer(node) ? "nameserver 127.0.0.11\noptions ndots:0\n" : "";
}

constexpr struct {
  const char* path;
  std::string (*content)(NodeState&);
} kNameFiles[] = {
    {"/etc/gai.conf", AddressOrder},
    {"/etc/hostname", HostName},
    {"/etc/hosts", [](NodeState& node) { return Hosts(node, HostList::kHostsFile); }},
    {"/etc/nsswitch.conf", NameServices},
    {"/etc/resolv.conf", NameServers},
};

// The line that a user's command must find for itself in /etc/passwd; empty if this machine's file is right.
// With containers, an ordinary user is root in a user namespace. Java takes the home directory from this file instead
// of $HOME, so Maven would look for its repository in /root.
std::string AccountOfCommand(const NodeState& node) {
  if (!node.spec->command.has_value() || node.spec->container.has_value()) return "";
  const Relocation& relocation = node.config->relocation;
  if (!relocation.account.empty() || relocation.ShownUser() != 0 || access(kRootsHome, W_OK) == 0) {
    return relocation.account;
  }
  for (const auto& [name, value] : node.spec->program.env) {
    const bool fits = value.find_first_of(":\n") == std::string::npos;
    if (name == "HOME" && value != kRootsHome && fits) return absl::StrCat("root:x:0:0:root:", value, ":/bin/sh");
  }
  return "";
}

bool IsEditable(const NodeState& node, const std::string& path) {
  return node.spec->container.has_value() && std::ranges::count(kEditableNameFiles, path) > 0;
}

// Empty unless the container has edited or mounted the file.
std::string EditedContent(const NodeState& node, const std::string& path) {
  if (!IsEditable(node, path)) return "";
  const ScopedFd file(OpenInRoot(node.root.get(), path.c_str(), O_PATH | O_CLOEXEC));
  struct stat status = {};
  if (fstat(file.get(), &status) != 0 || !S_ISREG(status.st_mode) || status.st_size == 0) return "";
  return ReadFile(absl::StrCat("/proc/self/fd/", file.get())).value_or("");
}

// /etc/hosts still lists the other containers. A name in the edited file wins, as it does over DNS.
std::string WithOtherHosts(const NodeState& node, const std::string& edited) {
  HostNames taken;
  for (const absl::string_view line : absl::StrSplit(edited, '\n')) {
    const HostNames words = absl::StrSplit(line.substr(0, line.find('#')), absl::ByAnyChar(" \t\r"));
    taken.insert(taken.end(), words.begin(), words.end());
  }
  std::string hosts;
  for (uint32_t index = 0; index < node.config->nodes.size(); ++index) {
    if (index == node.index || !IsListed(node, index, HostList::kHostsFile)) continue;
    hosts += LinesOf(node, index, NamesOf(*node.config, index, taken));
  }
  return hosts + edited;
}

}  // namespace

bool HasNameServer(const NodeState& node) { return node.spec->container.has_value() || node.config->has_name_server; }

std::string DnsZoneOf(const NodeState& node) { return Hosts(node, HostList::kDns); }

std::optional<struct stat> StatusOfResolverFile(NodeState& node, const std::string& path) {
  constexpr time_t kLongAgo = 1'000'000'000;
  std::string content;
  if (path != "/etc/nsswitch.conf" && path != "/etc/resolv.conf") return std::nullopt;
  if (!EditedContent(node, path).empty() || !NameFile(node, path, &content)) return std::nullopt;
  struct stat status = {};
  status.st_ino = INT32_MAX - path.size();
  status.st_mode = S_IFREG | 0644;
  status.st_nlink = 1;
  status.st_size = std::ssize(content);
  status.st_blksize = BUFSIZ;
  status.st_atim = status.st_mtim = status.st_ctim = {kLongAgo, 0};
  return status;
}

bool PrepareToEditNameFile(NodeState& node, const std::string& path) {
  if (!IsEditable(node, path)) return false;
  std::string content;
  if (!EditedContent(node, path).empty() || !NameFile(node, path, &content)) return true;
  if (path == "/etc/hosts")
    content = kLocalHosts + HostsOfContainer(node, node.spec->container->network, HostList::kOwnName);
  const ScopedFd file(OpenInRoot(node.root.get(), path.c_str(), O_RDWR | O_CLOEXEC));  // O_WRONLY blocks on a FIFO
  if (write(file.get(), content.data(), content.size()) < 0) {
    // The file is read-only, or the disk is full. The container's own call then fails too.
  }
  return true;
}

bool NameFile(NodeState& node, const std::string& path, std::string* content) {
  if (const std::string account = path == "/etc/passwd" ? AccountOfCommand(node) : ""; !account.empty()) {
    *content = absl::StrCat(account, "\n", ReadFile(path).value_or(""));  // the first entry of an id counts
    return true;
  }
  if (node.config->nodes.empty() || node.config->allow_network) return false;
  if (node.spec->container.has_value() && path == "/etc/gai.conf") return false;  // the image's own, as in Docker
  if (const std::string edited = EditedContent(node, path); !edited.empty()) {
    *content = path == "/etc/hosts" && !node.config->known_hosts ? WithOtherHosts(node, edited) : edited;
    return true;
  }
  for (const auto& file : kNameFiles) {
    if (path != file.path) continue;
    *content = file.content(node);
    return true;
  }
  return false;
}

}  // namespace gyre
