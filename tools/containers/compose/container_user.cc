#include "tools/containers/compose/container_user.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"

namespace gyre::compose {
namespace {

using Row = std::vector<std::string>;

// The rows of a file such as /etc/passwd that have at least `fields` fields.
std::vector<Row> Table(const std::string& text, size_t fields) {
  std::vector<Row> rows;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    Row row = absl::StrSplit(line, ':');
    if (row.size() >= fields && !absl::StartsWith(line, "#")) rows.push_back(std::move(row));
  }
  return rows;
}

// The third field, in passwd and group alike.
uint32_t NumberOf(const Row& row) {
  uint32_t number = 0;
  return absl::SimpleAtoi(row[2], &number) ? number : 0;
}

// The row with that name or id. A number also matches as a name.
const Row* FindRow(const std::vector<Row>& rows, const std::string& name) {
  uint32_t number = 0;
  const bool is_number = absl::SimpleAtoi(name, &number);
  const auto found = std::find_if(rows.begin(), rows.end(), [&](const Row& row) {
    return row[0] == name || (is_number && NumberOf(row) == number);
  });
  return found == rows.end() ? nullptr : &*found;
}

absl::StatusOr<uint32_t> FindGroup(const std::vector<Row>& rows, const std::string& name) {
  if (const Row* row = FindRow(rows, name)) return NumberOf(*row);
  uint32_t number = 0;
  if (absl::SimpleAtoi(name, &number)) return number;
  return absl::NotFoundError(Concat("there is no group ", EscapeForTerminal(name), " in its /etc/group"));
}

}  // namespace

absl::StatusOr<User> FindUser(const ContainerFiles& files, const std::string& user,
                              const std::vector<std::string>& groups) {
  const std::vector<Row> known_users = Table(files.Read("/etc/passwd"), 6);
  const std::vector<Row> known_groups = Table(files.Read("/etc/group"), 4);
  const size_t colon = std::min(user.find(':'), user.size());
  const std::string name = colon == 0 ? "0" : user.substr(0, colon);
  const std::string group = colon < user.size() ? user.substr(colon + 1) : "";

  User found;
  const Row* row = FindRow(known_users, name);
  if (row != nullptr) {
    found.id = NumberOf(*row);
    if (!absl::SimpleAtoi((*row)[3], &found.group)) found.group = 0;
    if (!(*row)[5].empty()) found.home = (*row)[5];
  } else if (!absl::SimpleAtoi(name, &found.id)) {
    return absl::NotFoundError(Concat("there is no user ", EscapeForTerminal(name), " in its /etc/passwd"));
  }
  if (!group.empty()) {
    const absl::StatusOr<uint32_t> number = FindGroup(known_groups, group);
    if (!number.ok()) return number.status();
    found.group = *number;
  } else if (row != nullptr) {
    for (const Row& each : known_groups) {
      const std::vector<std::string> members = absl::StrSplit(each[3], ',');
      if (std::find(members.begin(), members.end(), (*row)[0]) != members.end()) found.groups.push_back(NumberOf(each));
    }
  }
  for (const std::string& other : groups) {
    const absl::StatusOr<uint32_t> number = FindGroup(known_groups, other);
    if (!number.ok()) return number.status();
    found.groups.push_back(*number);
  }
  return found;
}

}  // namespace gyre::compose
