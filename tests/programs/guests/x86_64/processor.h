// What guests ask of the processor itself.
#pragma once

#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <x86intrin.h>

inline void UndefinedInstruction() { asm volatile("ud2"); }
inline void DivideByZero() { asm volatile("xorl %%ecx, %%ecx; idivl %%ecx" ::: "eax", "ecx", "edx"); }
inline void Breakpoint() { asm volatile("int3"); }

// The number of the processor that the thread is on, as RDTSCP reports it.
inline unsigned ProcessorOfCounter() {
  unsigned processor = 99;
  __rdtscp(&processor);
  return processor & 0xfff;
}

// The system call that the C library's stat does without.
inline long OldStat(const char* path, struct stat* status) { return syscall(SYS_stat, path, status); }
