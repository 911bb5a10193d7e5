// User and group ids for the files and programs of container images. An image can have many users. An ordinary user of
// this machine has one id, and possibly a range of subordinate ids (subuid(5)) that are valid only in a user namespace.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace gyre {

struct UserNamespace {
  uint32_t ids = 1;         // how many user and group ids, from 0, this process can use
  std::string advice = {};  // for the user: why `ids` is 1, and the fix; empty if nothing is missing
};

// Makes the calling process root in its own user namespace, with its user's subordinate ids. Does nothing for root, or
// if the machine does not allow user namespaces.
// REQUIRES: the process has one thread.
UserNamespace EnterUserNamespace();
// Enters a user namespace in which the caller's ids have these numbers, and no others exist. REQUIRES: the same.
void EnterUserNamespaceAs(uint32_t shown_user, uint32_t shown_group);

// How many users and groups, from 0 on, the calling process can give to files.
uint32_t AvailableIds();

// First id and count.
using IdRange = std::pair<uint32_t, uint32_t>;

// The ranges of a user, matched by name or by id, in the text of /etc/subuid or /etc/subgid.
std::vector<IdRange> SubordinateIds(const std::string& text, const std::string& name, uint32_t id);

}  // namespace gyre
