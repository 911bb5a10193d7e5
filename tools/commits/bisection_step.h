// BisectionStep: gives `gyre replay --bisect` its seed file and its test at the commit that git has checked out. What
// that commit lacks comes from the commit at which the bisection began. One thread.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "tools/base/exit_status.h"
#include "tools/commits/private_checkout.h"

namespace gyre {

class BisectionStep {
 public:
  // If no file is at `place`, it is the path or the shell pattern of a committed seed file.
  static absl::StatusOr<BisectionStep> Open(const std::string& place);

  // The run to replay. If the commit lacks a file, the run uses a private copy of the checkout, which lives as long as
  // this object. With `prepares`, this function also runs the test's `prepare` command. An error is "resource
  // exhausted" if no other commit could be tested either.
  absl::StatusOr<Recorded> SetUp(TestVersion version, bool prepares, const Console& console);
  // Saves the replay's new runs in `store`, and its other output files, from the view of the copy.
  absl::Status KeepOutputs(const std::string& store, const Words& others) const;
  // The version to try after the commit's own has ended with `status`, if any.
  std::optional<TestVersion> NextVersion(ExitStatus status) const;
  // From the user's checkout to the copy. Empty if there is no copy.
  Relocation move() const { return copy_.has_value() ? copy_->move() : Relocation(); }

 private:
  explicit BisectionStep(Recorded recorded) : recorded_(std::move(recorded)) {}

  Recorded recorded_;
  std::string root_;                // of the user's checkout
  std::optional<TestFiles> files_;  // nullopt: no bisection is in progress
  std::optional<PrivateCheckout> copy_;
  Words own_;  // as in TestSupply
};

}  // namespace gyre
