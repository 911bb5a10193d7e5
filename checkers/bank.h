// Jepsen's bank: transfers move money between accounts, and each read of all balances must find the same total.
#pragma once

#include <cstdint>
#include <optional>

#include "checkers/verdict.h"
#include "sim/history/op.h"

namespace gyre {

struct BankOptions {
  std::optional<int64_t> total = {};  // default: the most common total among the reads
  bool negative_balances = false;     // whether negative balances are allowed
};

// A read's value is {account: balance} or a list of balances. Keys: valid?, total-amount, read-count, error-count.
Verdict CheckBank(const History& history, const BankOptions& bank);

}  // namespace gyre
