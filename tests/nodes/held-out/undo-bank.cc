// A bank in one node, with a file for each account. A transfer first notes the old balances in an undo file, and
// removes that when both accounts are written. A node that finds the file when it starts puts the old balances back.
//
// Wrong on purpose with `--bug NAME`:
//
// drops-undo-first: removes the undo file at the start before it has put the old balances back
// ignores-full-disk: does not look at the result of a write
// opens-unreadable: takes an account that it cannot read for a new one
// undo-has-new-balance: notes the payer's balance after the amount is taken off
// undoes-in-memory: rolls a transfer back without writing the accounts

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr int kOpeningBalance = 20;

// Stops the node, since only recovery can tell what a failed call has left on the disk.
void Require(bool done, const std::string& name) {
  if (done) return;
  std::perror(name.c_str());
  std::_Exit(1);
}

void SyncDirectory() {
  const int directory = open(".", O_RDONLY | O_DIRECTORY);
  Require(directory >= 0 && fsync(directory) == 0, "directory");
  close(directory);
}

std::string FileOf(std::size_t account) { return "account-" + std::to_string(account); }

class Bank {
 public:
  explicit Bank(std::string bug) : bug_(std::move(bug)) {
    Recover();
    node_.On("read", [this](const json&) -> json { return {{"type", "read_ok"}, {"balances", balances_}}; });
    node_.On("transfer", [this](const json& request) -> json {
      const json& body = request.at("body");
      Transfer(body.at("from"), body.at("to"), body.at("amount"));
      return {{"type", "transfer_ok"}};
    });
  }

  void Run() { node_.Run(); }

 private:
  void Recover() {
    SyncDirectory();  // Names that a killed process left may not be durable yet.
    for (std::size_t account = 0; account < balances_.size(); ++account) {
      const json balance = Load(FileOf(account));
      balances_.at(account) = balance.is_null() ? kOpeningBalance : balance.get<int>();
    }
    const json undo = Load("undo");
    if (!undo.is_null()) {
      std::cerr << "rolling back an unfinished transfer\n";
      if (bug_ == "drops-undo-first") DropUndo();
      for (const json& entry : undo) {
        const std::size_t account = entry.at(0);
        balances_.at(account) = entry.at(1);
        if (bug_ != "undoes-in-memory") Store(FileOf(account), entry.at(1));
      }
      if (bug_ != "drops-undo-first") DropUndo();
    }
    std::cerr << "starting\n";
  }

  void Transfer(std::size_t from, std::size_t to, int amount) {
    const int before = balances_.at(from);
    if (before < amount) throw RpcError(22, "the account has too little");
    balances_.at(from) -= amount;
    const int noted = bug_ == "undo-has-new-balance" ? balances_.at(from) : before;
    Store("undo", json::array({json::array({from, noted}), json::array({to, balances_.at(to)})}));
    balances_.at(to) += amount;
    Store(FileOf(from), balances_.at(from));
    Store(FileOf(to), balances_.at(to));
    DropUndo();
  }

  static void DropUndo() {
    Require(unlink("undo") == 0, "undo");
    SyncDirectory();
  }

  // The content of a file, or null if it has none.
  json Load(const std::string& name) const {
    const int file = open(name.c_str(), O_RDONLY);
    if (file < 0 && errno == ENOENT) return nullptr;
    Require(file >= 0, name);
    std::array<char, 256> text{};
    const ssize_t size = read(file, text.data(), text.size());
    Require(size >= 0 || bug_ == "opens-unreadable", name);
    close(file);
    return size > 0 ? json::parse(text.data(), text.data() + size) : json();
  }

  void Store(const std::string& name, const json& value) const {
    const std::string text = value.dump();
    const int file = open("next", O_CREAT | O_WRONLY | O_TRUNC, 0644);
    Require(file >= 0, name);
    const bool written = write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
    Require(written || bug_ == "ignores-full-disk", name);
    Require(fsync(file) == 0, name);
    close(file);
    Require(std::rename("next", name.c_str()) == 0, name);
    SyncDirectory();
  }

  const std::string bug_;
  Node node_;
  std::array<int, 5> balances_{};
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"drops-undo-first", "ignores-full-disk", "opens-unreadable",
                                     "undo-has-new-balance", "undoes-in-memory"});
  Bank(bug).Run();
}
