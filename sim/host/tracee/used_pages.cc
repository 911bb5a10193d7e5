#include "sim/host/tracee/used_pages.h"

#include <sys/ioctl.h>

namespace gyre {
namespace {

// As in PAGEMAP_SCAN(2const), which older kernel headers lack.
struct PageRegion {
  uint64_t start = 0;
  uint64_t end = 0;
  uint64_t categories = 0;
};

struct PagemapScan {
  uint64_t size = sizeof(PagemapScan);
  uint64_t flags = 0;
  uint64_t start = 0;
  uint64_t end = 0;
  uint64_t walk_end = 0;
  PageRegion* regions = nullptr;
  uint64_t region_count = 1;
  uint64_t max_pages = 1;
  uint64_t inverted = 0;
  uint64_t required = 0;
  uint64_t any_of = 1 << 3 | 1 << 4;  // PAGE_IS_PRESENT, PAGE_IS_SWAPPED
  uint64_t returned = 0;
};

}  // namespace

uint64_t NextUsedPage(int pagemap, uint64_t start, uint64_t end) {
  if (start >= end) return end;
  PageRegion found;
  PagemapScan scan = {.start = start, .end = end, .regions = &found};
  const int count = ioctl(pagemap, _IOWR('f', 16, PagemapScan), &scan);
  if (count < 0) return start;
  return count == 0 ? end : found.start;
}

}  // namespace gyre
