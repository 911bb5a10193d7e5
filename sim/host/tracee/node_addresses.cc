#include "sim/host/tracee/node_addresses.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gyre {
namespace {

constexpr uint32_t kUsualNetwork = 10u << 24;
constexpr uint32_t kUsualBits = 24;

// A slot is a pair of addresses, one of each IP version. A node starts in the slot with its own index, and each move
// adds a slot.
struct AddressBook {
  std::vector<uint32_t> addresses;      // by slot; empty: all have the usual ones
  std::map<uint32_t, uint32_t> owners;  // the last node of each slot that was added or reused
  uint32_t added_slots = 0;
  std::vector<uint32_t> left_slots;     // the oldest first
  std::map<uint32_t, uint32_t> slots;   // the current slot of each node that has moved
  std::map<uint32_t, NameScope> scopes;  // of the nodes whose scope has changed
  std::map<uint32_t, Duration> lookup_times;  // of the nodes that have ever had one
  bool has_hidden_name = false;  // some scope has been kNone
};

AddressBook& Book() {
  static AddressBook* const book = new AddressBook();
  return *book;
}

uint32_t MappedOrSame(const std::map<uint32_t, uint32_t>& map, uint32_t key) {
  const auto found = map.find(key);
  return found == map.end() ? key : found->second;
}

uint32_t AddressOfSlot(uint32_t slot) {
  const std::vector<uint32_t>& own = Book().addresses;
  return slot < own.size() ? own[slot] : kUsualNetwork + slot + 1;
}

uint32_t SlotAt(uint32_t address) {
  const std::vector<uint32_t>& own = Book().addresses;
  if (!own.empty()) {
    const auto found = std::find(own.begin(), own.end(), address);
    return found == own.end() ? kNobody : static_cast<uint32_t>(found - own.begin());
  }
  const uint32_t slot = address - AddressOfSlot(0);
  return slot < kMostAddresses ? slot : kNobody;
}

void MoveToSlot(uint32_t index, uint32_t slot) {
  AddressBook& book = Book();
  book.left_slots.push_back(MappedOrSame(book.slots, index));
  book.owners[slot] = index;
  book.slots[index] = slot;
}

uint32_t CommonBits(uint32_t a, uint32_t b) {
  uint32_t bits = kUsualBits;
  while (bits > 0 && (a ^ b) >> (32 - bits) != 0) --bits;
  return bits;
}

}  // namespace

void SetNodeAddresses(std::vector<uint32_t> addresses) {
  const auto first = std::find_if(addresses.begin(), addresses.end(), [](uint32_t address) { return address != 0; });
  if (first == addresses.end()) addresses.clear();
  uint32_t next = addresses.empty() ? 0 : (*first & ~0xffu) + 2;  // the first one is a router's, as with Docker
  for (uint32_t& address : addresses) {
    while (address == 0) {
      if (std::find(addresses.begin(), addresses.end(), next) == addresses.end()) address = next;
      ++next;
    }
  }
  Book() = AddressBook();
  Book().addresses = std::move(addresses);
}

uint32_t AddressOfNode(uint32_t index) { return AddressOfSlot(MappedOrSame(Book().slots, index)); }

uint32_t NodeAt(uint32_t address) { return MappedOrSame(Book().owners, SlotAt(address)); }

bool MoveNode(uint32_t index, uint32_t count) {
  AddressBook& book = Book();
  const uint32_t slot = count + book.added_slots;
  if (slot >= kMostAddresses) return false;
  if (!book.addresses.empty()) {
    uint32_t address = AddressOfNode(index);
    while (SlotAt(address) != kNobody) ++address;
    if (address >= SubnetOfNodes().broadcast()) return false;
    book.addresses.push_back(address);
  }
  ++book.added_slots;
  MoveToSlot(index, slot);
  return true;
}

bool MoveNodeToUsedAddress(uint32_t index) {
  std::vector<uint32_t>& left = Book().left_slots;
  const auto found =
      std::ranges::find_if(left, [&](uint32_t slot) { return MappedOrSame(Book().owners, slot) != index; });
  if (found == left.end()) return false;
  const uint32_t slot = *found;
  left.erase(found);
  MoveToSlot(index, slot);
  return true;
}

void SetNameScope(uint32_t index, NameScope scope) {
  if (NameScopeOf(index) == scope) return;
  Book().scopes[index] = scope;
  Book().has_hidden_name |= scope == NameScope::kNone;
}

NameScope NameScopeOf(uint32_t index) {
  const auto found = Book().scopes.find(index);
  return found == Book().scopes.end() ? NameScope::kAll : found->second;
}

void SetLookupTime(uint32_t index, Duration time) {
  if (time != LookupTimeOf(index)) Book().lookup_times[index] = time;
}

Duration LookupTimeOf(uint32_t index) {
  const auto found = Book().lookup_times.find(index);
  return found == Book().lookup_times.end() ? Duration() : found->second;
}

bool HaveNamesChanged(bool in_container) {
  return !Book().lookup_times.empty() || (in_container ? !Book().scopes.empty() : Book().has_hidden_name);
}

NodeSubnet SubnetOfNodes() {
  const std::vector<uint32_t>& own = Book().addresses;
  NodeSubnet subnet{own.empty() ? kUsualNetwork : own[0], kUsualBits};
  for (const uint32_t address : own) subnet.bits = std::min(subnet.bits, CommonBits(own[0], address));
  subnet.address &= subnet.mask();
  return subnet;
}

std::string AddressText(uint32_t address) {
  return absl::StrCat(address >> 24, ".", address >> 16 & 255, ".", address >> 8 & 255, ".", address & 255);
}

SixAddress SixOf(uint32_t address) {
  SixAddress six{0xfd};
  six.back() = static_cast<uint8_t>(SlotAt(address) + 1);
  return six;
}

std::string SixText(uint32_t address) { return absl::StrCat("fd00::", absl::Hex(SlotAt(address) + 1)); }

uint32_t FromSix(const SixAddress& address) {
  if (address[0] == 0xff) return SubnetOfNodes().broadcast();
  SixAddress of_node{0xfd};
  of_node.back() = address.back();
  return address == of_node && address.back() != 0 ? AddressOfSlot(address.back() - 1u) : 0;
}

}  // namespace gyre
