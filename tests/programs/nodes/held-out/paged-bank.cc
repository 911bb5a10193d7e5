// A bank in one node, built as a database engine is. Each account is a page of a data file, and a pool has room for
// four of them. A transfer changes two pages and is answered when its record is in the redo log, which is synced for
// groups of them. Pages are written in the background or when their frame is needed; a checkpoint empties the log.
//
// Wrong on purpose with `--bug NAME`:
//
// cleans-changed-page: the background writer marks a page clean though it has changed since it was written
// evicts-ahead-of-log: writes an evicted page while the record of its last change is still in the log's buffer
// leaves-payer-unpinned: the payer's frame may be given away to make room for the page of the payee
// stamps-payer-only: the payee's page does not get the number of the record, which is then redone once too often
// truncates-unsynced: a checkpoint empties the log without syncing the data file

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr int kAccounts = 5;
constexpr int kPageSize = 4096;

void Must(bool done) {
  if (done) return;
  std::perror("storage");
  std::exit(1);
}

class Engine {
 public:
  explicit Engine(std::string bug) : bug_(std::move(bug)) {
    Recover();
    node_.On("transfer", [this](const json& request) {
      const json& body = request.at("body");
      Frame& payer = Fetch(body.at("from"));
      Frame& payee = Fetch(body.at("to"), bug_ == "leaves-payer-unpinned" ? nullptr : &payer);
      const int amount = body.at("amount");
      if (20 + payer.page.gain < amount) throw RpcError(22, "too little money");
      buffer_ += json::array({++number_, body.at("from"), body.at("to"), amount}).dump() + "\n";
      Change(payer, -amount, number_);
      Change(payee, amount, bug_ == "stamps-payer-only" ? payee.page.number : number_);
      waiting_.push_back(request);
    });
    node_.On("read", [this](const json&) -> json {
      FlushLog();
      json balances = json::array();
      for (int account = 0; account < kAccounts; ++account) {
        const auto frame = std::ranges::find(pool_, account, &Frame::account);
        balances.push_back(20 + (frame == pool_.end() ? Load(account) : frame->page).gain);
      }
      return {{"type", "read_ok"}, {"balances", balances}};
    });
    node_.Every(Node::Milliseconds(40), [this] { FlushLog(); });
    node_.Every(Node::Milliseconds(300), [this] { CleanOne(); });
    node_.Every(Node::Milliseconds(1500), [this] { Checkpoint(); });
  }

  void Run() { node_.Run(); }

 private:
  struct Page {
    std::int64_t number = 0;  // Of the last record that has changed it.
    std::int64_t gain = 0;    // Over the opening balance, so that a page of zeros is a new account.
  };

  struct Frame {
    int account = -1;
    Page page;
    bool dirty = false;
    bool used = false;  // Since the hand came by.
  };

  void Recover() {
    Must(data_ >= 0 && log_ >= 0 && fsync(log_) == 0 && fsync(open(".", O_RDONLY)) == 0);
    for (int account = 0; account < kAccounts; ++account) number_ = std::max(number_, Load(account).number);
    std::ifstream in("redo");
    int count = 0;
    for (std::string line; std::getline(in, line) && json::accept(line); ++count) {
      const json record = json::parse(line);
      const std::int64_t number = record.at(0);
      const int amount = record.at(3);
      if (Frame& payer = Fetch(record.at(1)); payer.page.number < number) Change(payer, -amount, number);
      if (Frame& payee = Fetch(record.at(2)); payee.page.number < number) Change(payee, amount, number);
      number_ = std::max(number_, number);
    }
    std::cerr << "recovered from " << count << " records\n";
    Checkpoint();
  }

  static void Change(Frame& frame, int amount, std::int64_t number) {
    frame.page = {number, frame.page.gain + amount};
    frame.dirty = true;
  }

  Page Load(int account) const {
    Page page;
    Must(pread(data_, &page, sizeof page, account * kPageSize) >= 0);
    return page;
  }

  void Store(const Frame& frame) const {
    Must(pwrite(data_, &frame.page, sizeof(Page), frame.account * kPageSize) == static_cast<ssize_t>(sizeof(Page)));
  }

  // A hand goes round, and takes the first frame that was not used since it last came by.
  Frame& Fetch(int account, const Frame* pinned = nullptr) {
    if (const auto frame = std::ranges::find(pool_, account, &Frame::account); frame != pool_.end()) {
      frame->used = true;
      return *frame;
    }
    for (;;) {
      Frame& frame = pool_[hand_++ % pool_.size()];
      if (&frame == pinned || std::exchange(frame.used, false)) continue;
      if (frame.dirty) {
        if (bug_ != "evicts-ahead-of-log") FlushLog();
        Store(frame);
      }
      return frame = {account, Load(account), false, true};
    }
  }

  void FlushLog() {
    if (buffer_.empty()) return;
    Must(write(log_, buffer_.data(), buffer_.size()) == static_cast<ssize_t>(buffer_.size()) && fdatasync(log_) == 0);
    buffer_.clear();
    for (const json& request : std::exchange(waiting_, {})) node_.Reply(request, {{"type", "transfer_ok"}});
  }

  void CleanOne() {
    Frame& frame = pool_[cleaner_++ % pool_.size()];
    if (!frame.dirty) return;
    FlushLog();
    const Frame written = frame;
    Store(written);
    node_.Sleep(Node::Milliseconds(10));  // Leaves the disk to the log for a while.
    if (frame.account != written.account) return;
    if (frame.page.number == written.page.number || bug_ == "cleans-changed-page") frame.dirty = false;
  }

  void Checkpoint() {
    FlushLog();
    for (Frame& frame : pool_) {
      if (std::exchange(frame.dirty, false)) Store(frame);
    }
    if (bug_ != "truncates-unsynced") Must(fsync(data_) == 0);
    Must(ftruncate(log_, 0) == 0 && fsync(log_) == 0);
  }

  const std::string bug_;
  Node node_;
  const int data_ = open("data", O_CREAT | O_RDWR, 0644);
  const int log_ = open("redo", O_CREAT | O_WRONLY | O_APPEND, 0644);
  std::array<Frame, 4> pool_;
  std::size_t hand_ = 0;
  std::size_t cleaner_ = 0;
  std::int64_t number_ = 0;
  std::string buffer_;
  std::vector<json> waiting_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"cleans-changed-page", "evicts-ahead-of-log", "leaves-payer-unpinned",
                                     "stamps-payer-only", "truncates-unsynced"});
  Engine(bug).Run();
}
