// The note that Go's linker leaves in each program: a guest that includes this is taken for one with Go's runtime.
#pragma once

struct GoNote {
  unsigned owner_size, text_size, type;
  char owner[4], text[4];
};
[[gnu::used, gnu::section(".note.go.buildid"), gnu::aligned(4)]] const GoNote kGoNote = {4, 4, 4, "Go", "id"};
