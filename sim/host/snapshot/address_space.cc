#include "sim/host/snapshot/address_space.h"

#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/syscall.h>

#include <algorithm>

#include "sim/host/arch/call_desk.h"
#include "sim/host/snapshot/proc_text.h"
#include "sim/host/tracee/code_patcher.h"
#include "sim/host/tracee/used_pages.h"

namespace gyre::snapshot {
namespace {

constexpr int kInstallGuard = 102;  // MADV_GUARD_INSTALL, Linux 6.13
// Bits of /proc/PID/pagemap.
constexpr uint64_t kPresentOrSwapped = uint64_t{3} << 62;
constexpr uint64_t kPageOfFile = uint64_t{1} << 61;
constexpr uint64_t kGuardPage = uint64_t{1} << 58;

constexpr std::pair<const char*, int> kAdvice[] = {
    {"dc", MADV_DONTFORK},   {"dd", MADV_DONTDUMP}, {"hg", MADV_HUGEPAGE},   {"mg", MADV_MERGEABLE},
    {"nh", MADV_NOHUGEPAGE}, {"rr", MADV_RANDOM},   {"sr", MADV_SEQUENTIAL}, {"wf", MADV_WIPEONFORK}};
constexpr std::string_view kOtherKnownFlags = "ac ex gd gu lf lo me mr ms mw nr rd sd sh wr";

// The vDSO and its data pages cannot be created, only moved.
bool IsOfKernel(const Mapping& mapping) { return mapping.path == "[vdso]" || mapping.path.starts_with("[vvar"); }
uint64_t ParkingOf(size_t index) { return kWorkArea + kWorkAreaBytes * (index + 1); }

bool IsSegment(const Mapping& mapping) { return mapping.path.starts_with("/SYSV"); }

std::vector<Mapping> UserMappings(pid_t pid) {
  std::vector<Mapping> mappings = ReadMappings(pid);
  std::erase_if(mappings, [](const Mapping& mapping) { return mapping.path == "[vsyscall]"; });
  return mappings;
}

void FillPages(const StoredRanges& pages, const LentFiles& lent, CallBatch* batch) {
  for (const StoredRange& range : pages) {
    batch->Add(SYS_madvise, range.position, range.size, MADV_POPULATE_WRITE);  // faster than a fault for each page
    batch->Add(SYS_pread64, lent.store, range.position, range.size, range.offset);
  }
}

// Calls `visit(first, count)` for each run of indexes below `size` that `is_wanted`, up to a chunk of pages at a time.
template <typename Test, typename Visitor>
void ForEachRun(size_t size, Test is_wanted, Visitor visit) {
  const size_t most = kChunkBytes / PageSize();
  for (size_t first = 0; first < size;) {
    size_t count = 0;
    while (first + count < size && count < most && is_wanted(first + count)) ++count;
    if (count > 0) visit(first, count);
    first += std::max<size_t>(count, 1);
  }
}

}  // namespace

class AddressSpace::PageReader {
 public:
  PageReader(pid_t pid, ByteStore& bytes, Attempt& attempt)
      : pid_(pid),
        bytes_(bytes),
        attempt_(attempt),
        memory_(attempt.Own(open(ProcPath(pid, "mem").c_str(), O_RDONLY | O_CLOEXEC), "/proc/PID/mem")),
        page_map_(attempt.Own(open(ProcPath(pid, "pagemap").c_str(), O_RDONLY | O_CLOEXEC), "/proc/PID/pagemap")) {}

  void SaveOwnPages(Region& region) {
    constexpr uint64_t kWindowBytes = 1 << 28;
    for (uint64_t from = region.start; from < region.end && attempt_.ok();
         from = NextUsedPage(page_map_.get(), from + kWindowBytes, region.end)) {
      const std::vector<uint64_t> entries = Entries(from, std::min(kWindowBytes, region.end - from));
      for (size_t i = 0; i < entries.size(); ++i) {
        if ((entries[i] & kGuardPage) != 0) region.guard_pages.push_back(from + i * page_);
      }
      const auto save = [&](size_t first, size_t count) {
        const uint64_t address = from + first * page_;
        const std::string_view pages = Read(address, count);
        if (pages.size() != count * page_) return attempt_.Decline("unreadable memory");
        if (region.file.has_value() || IsOfKernel(region)) return bytes_.Add(address, pages, &region.pages, attempt_);
        bytes_.AddSparse(address, pages, &region.pages, attempt_);
      };
      ForEachRun(entries.size(), [&](size_t i) { return IsOwn(entries[i]); }, save);
    }
  }

  // Reading a hole of shared memory would allocate it, so mincore selects the pages there.
  void SaveFileThrough(const Region& region, RemoteThread& leader, SavedFile& file) {
    std::vector<uint8_t> resident(region.size() / page_, 1);
    const auto extend = [&](uint64_t size) {
      file.status.st_size = std::max(file.status.st_size, static_cast<off_t>(size));
    };
    if (region.shared && region.writable && !region.has_swapped_pages) {
      CallBatch batch;
      batch.Add(SYS_mincore, region.start, region.size(), batch.Out(resident.data(), resident.size()));
      leader.Run(batch);
      extend(region.offset + region.size());
    }
    const std::vector<uint64_t> entries = Entries(region.start, region.size());
    const uint64_t first_page = region.offset / page_;
    const auto is_new = [&](size_t i) {
      if (IsOwn(entries[i])) extend((first_page + i + 1) * page_);
      return (resident[i] & 1) != 0 && !IsOwn(entries[i]) && file.read_pages.insert(first_page + i).second;
    };
    ForEachRun(resident.size(), is_new, [&](size_t first, size_t count) {
      const std::string_view pages = Read(region.start + first * page_, count);
      const uint64_t offset = region.offset + first * page_;
      bytes_.AddSparse(offset, pages, &file.content, attempt_);
      if (!pages.empty()) extend(offset + pages.size());
    });
  }

  // One complete, writable mapping of the segment is enough.
  void SaveSegment(Region& region, SharedSegment& segment) {
    if (region.size() < segment.status.shm_segsz || region.executable) attempt_.Decline("a remapped System V segment");
    if (!region.writable || std::exchange(segment.has_saved_content, true)) return;
    const auto save = [&](size_t first, size_t count) {
      const uint64_t address = region.start + first * page_;
      bytes_.AddSparse(address, Read(address, count), &region.pages, attempt_);
    };
    ForEachRun(region.size() / page_, [](size_t) { return true; }, save);
  }

 private:
  static bool IsOwn(uint64_t entry) {
    return (entry & kPresentOrSwapped) != 0 && (entry & (kPageOfFile | kGuardPage)) == 0;
  }

  std::vector<uint64_t> Entries(uint64_t address, uint64_t size) {
    std::vector<uint64_t> entries(size / page_);
    const auto offset = static_cast<off_t>(address / page_ * sizeof(uint64_t));
    attempt_.Check(pread(page_map_.get(), entries.data(), entries.size() * sizeof(uint64_t), offset), "pagemap");
    return entries;
  }

  // Returns fewer pages at the end of a file. /proc/PID/mem is slower, but ignores PROT_NONE.
  std::string_view Read(uint64_t address, size_t pages) {
    const size_t size = pages * page_;
    if (ReadMemory(pid_, address, chunk_.data(), size)) return {chunk_.data(), size};
    const ssize_t got = pread(memory_.get(), chunk_.data(), size, static_cast<off_t>(address));
    return {chunk_.data(), static_cast<size_t>(std::max<ssize_t>(got, 0))};
  }

  const uint64_t page_ = PageSize();
  const pid_t pid_;
  ByteStore& bytes_;
  Attempt& attempt_;
  const ScopedFd memory_;
  const ScopedFd page_map_;
  std::string chunk_ = std::string(kChunkBytes, '\0');
};

void EmptyAddressSpace(pid_t pid, CallBatch* batch) {
  size_t parked = 0;
  for (const Mapping& mapping : UserMappings(pid)) {
    const uint64_t size = mapping.end - mapping.start;
    if (IsOfKernel(mapping)) {
      batch->Add(SYS_mremap, mapping.start, size, size, MREMAP_MAYMOVE | MREMAP_FIXED, ParkingOf(parked++));
    } else if (mapping.start != kWorkArea) {
      batch->Add(SYS_munmap, mapping.start, size);
    }
  }
}

void AddressSpace::ReadLayout(pid_t pid, OpenFiles& files, Attempt& attempt) {
  for (const Mapping& mapping : UserMappings(pid)) regions_.push_back({mapping});
  auto described = regions_.begin();
  for (const std::string& line : SplitLines(ReadProc(pid, "smaps"))) {
    if (described == regions_.end()) break;
    const auto is_set = [&](std::string_view name) {
      return line.starts_with(name) && ToNumber(line.substr(name.size())) != 0;
    };
    if (is_set("Anonymous:")) described->has_own_pages = true;
    if (is_set("Swap:")) described->has_own_pages = described->has_swapped_pages = true;
    if (is_set("ProtectionKey:")) described->protection_key = ToNumber(Field(line, "ProtectionKey"));
    if (!line.starts_with("VmFlags:")) continue;
    const std::vector<std::string> words = SplitWords(line);
    (described++)->flags.insert(words.begin() + 1, words.end());
  }
  if (described != regions_.end()) attempt.Fail("cannot read /proc/PID/smaps");
  for (Region& region : regions_) {
    if (IsOfKernel(region) || IsSegment(region)) continue;
    if (region.path.starts_with("/[aio]")) attempt.Decline("a Linux AIO context");
    for (const std::string& flag : region.flags) {
      const auto is_flag = [&](const auto& advice) { return flag == advice.first; };
      if (std::any_of(std::begin(kAdvice), std::end(kAdvice), is_flag)) continue;
      if (kOtherKnownFlags.find(flag) == std::string_view::npos)
        attempt.Decline(Concat("a mapping with VmFlags ", flag));
    }
    const bool writes_file = region.shared && region.flags.contains("mw");
    if (region.inode != 0) region.file = files.AddMapped(region, writes_file ? O_RDWR : O_RDONLY);
  }
  const std::vector<uint64_t> stat = StatNumbers(pid);
  bounds_.start_code = stat[26];
  bounds_.end_code = stat[27];
  bounds_.start_stack = stat[28];
  bounds_.start_data = stat[45];
  bounds_.end_data = stat[46];
  bounds_.start_brk = stat[47];
  bounds_.arg_start = stat[48];
  bounds_.arg_end = stat[49];
  bounds_.env_start = stat[50];
  bounds_.env_end = stat[51];
  auxiliary_vector_ = ReadProc(pid, "auxv");
  program_ = files.AddProcLink(pid, "exe", attempt);
}

// For an unmapped address, pkey_mprotect fails with ENOMEM if the key is allocated, and otherwise with EINVAL.
void AddressSpace::AskProtectionKeys(RemoteThread& leader, Attempt& attempt) {
  std::array<int64_t, 16> results = {};
  CallBatch batch;
  for (uint64_t key = 1; key < results.size(); ++key) {
    batch.AddWithResult(&results[key], SYS_pkey_mprotect, ParkingOf(0), PageSize(), PROT_NONE, key);
  }
  leader.Run(batch);
  for (uint64_t key = 1; key < results.size(); ++key) {
    if (results[key] == -ENOMEM) protection_keys_.insert(key);
  }
  for (const Region& region : regions_) {
    if (region.protection_key != 0 && !protection_keys_.contains(region.protection_key))
      attempt.Decline("execute-only memory");
  }
}

void AddressSpace::SavePages(pid_t pid, RemoteThread& leader, FileTree& tree, SharedSegments& segments,
                             ByteStore& bytes, Attempt& attempt) {
  int64_t heap_end = 0;
  CallBatch batch;
  batch.AddWithResult(&heap_end, SYS_brk, 0);
  leader.Run(batch);
  bounds_.brk = static_cast<uint64_t>(heap_end);
  AskProtectionKeys(leader, attempt);
  PageReader reader(pid, bytes, attempt);
  for (Region& region : regions_) {
    if (!attempt.ok()) return;
    if (IsSegment(region)) reader.SaveSegment(region, segments[static_cast<int>(region.inode)]);
    SavedFile* const unlinked = region.file.has_value() ? tree.FindUnlinked({region.device, region.inode}) : nullptr;
    if (unlinked != nullptr && unlinked->is_only_mapped) reader.SaveFileThrough(region, leader, *unlinked);
    if (!region.shared && (region.has_own_pages || region.flags.contains("gu"))) reader.SaveOwnPages(region);
  }
}

void AddressSpace::Map(const Region& region, const LentFiles& lent, CallBatch* batch) {
  const auto when = [&](const char* flag, int bits) { return region.flags.contains(flag) ? bits : 0; };
  const int protection = when("rd", PROT_READ) | when("wr", PROT_WRITE) | when("ex", PROT_EXEC);
  // A mapping that was once writable stays accounted ("ac"), which decides whether it merges with its neighbours.
  const int first_protection = protection | (region.pages.empty() ? when("ac", PROT_WRITE) : PROT_WRITE);
  const int flags =
      MAP_FIXED | (region.shared ? MAP_SHARED : MAP_PRIVATE) | when("gd", MAP_GROWSDOWN) | when("nr", MAP_NORESERVE);
  if (region.file.has_value()) {
    batch->Add(SYS_mmap, region.start, region.size(), first_protection, flags, lent.Of(*region.file), region.offset);
  } else {
    batch->Add(SYS_mmap, region.start, region.size(), first_protection, flags | MAP_ANONYMOUS, -1);
  }
  for (const auto& [flag, advice] : kAdvice) {
    if (region.flags.contains(flag)) batch->Add(SYS_madvise, region.start, region.size(), advice);
  }
  FillPages(region.pages, lent, batch);
  for (const uint64_t page : region.guard_pages) batch->Add(SYS_madvise, page, PageSize(), kInstallGuard);
  if (first_protection != protection) batch->Add(SYS_mprotect, region.start, region.size(), protection);
  if (region.protection_key != 0) {
    batch->Add(SYS_pkey_mprotect, region.start, region.size(), protection, region.protection_key);
  }
  if (region.flags.contains("lo")) batch->Add(SYS_mlock2, region.start, region.size(), MLOCK_ONFAULT);
  if (constexpr std::string_view kNamed = "[anon:"; region.path.starts_with(kNamed)) {
    const std::string name = region.path.substr(kNamed.size(), region.path.size() - kNamed.size() - 1);
    batch->Add(SYS_prctl, PR_SET_VMA, PR_SET_VMA_ANON_NAME, region.start, region.size(), batch->InText(name));
  }
}

void AddressSpace::Restore(pid_t pid, const LentFiles& lent, const ByteStore& bytes, Renumbering* numbers,
                           Attempt& attempt) const {
  CallBatch batch;
  // The kernel only replaces the executable while the previous one is not mapped.
  prctl_mm_map bounds = bounds_;
  const uint64_t vector = batch.In(auxiliary_vector_.data(), auxiliary_vector_.size());
  std::memcpy(&bounds.auxv, &vector, sizeof vector);
  bounds.auxv_size = static_cast<uint32_t>(auxiliary_vector_.size());
  bounds.exe_fd = static_cast<uint32_t>(lent.Of(program_));
  batch.Add(SYS_prctl, PR_SET_MM, PR_SET_MM_MAP, batch.In(bounds), sizeof bounds);
  const uint64_t last_key = protection_keys_.empty() ? 0 : *protection_keys_.rbegin();
  for (uint64_t key = 1; key <= last_key; ++key) batch.Add(SYS_pkey_alloc);
  for (uint64_t key = 1; key <= last_key; ++key) {
    if (!protection_keys_.contains(key)) batch.Add(SYS_pkey_free, key);
  }
  size_t parked = 0;
  for (const Region& region : regions_) {
    if (IsOfKernel(region)) {
      batch.Add(SYS_mremap, ParkingOf(parked++), region.size(), region.size(), MREMAP_MAYMOVE | MREMAP_FIXED,
                region.start);
    } else if (IsSegment(region)) {
      batch.Add(SYS_shmat, region.inode, region.start, region.writable ? 0 : SHM_RDONLY);
      FillPages(region.pages, lent, &batch);
    } else {
      Map(region, lent, &batch);
    }
  }
  RemoteThread(pid, 0, attempt).Run(batch);

  std::map<uint64_t, FileId> shared;  // by address
  for (const Region& region : regions_) {
    if (region.shared && region.writable && region.start != kClockPageAddress) {
      shared[region.start] = {region.device, region.inode};
    }
    for (size_t i = 0; IsOfKernel(region) && i < region.pages.size() && attempt.ok(); ++i) {
      const std::string code = bytes.Read(region.pages[i], attempt);
      if (!CodePatcher(pid).Write(region.pages[i].position, code)) attempt.Fail("cannot patch the vDSO");
    }
  }
  if (shared.empty()) return;
  for (const Mapping& now : ReadMappings(pid)) {
    if (shared.contains(now.start)) numbers->mapped[shared.at(now.start)] = {now.device, now.inode};
  }
}

std::optional<FileIndex> AddressSpace::FileAt(uint64_t address) const {
  for (const Region& region : regions_) {
    if (region.start == address) return region.file;
  }
  return std::nullopt;
}

}  // namespace gyre::snapshot
