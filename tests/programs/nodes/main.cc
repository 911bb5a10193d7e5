// The main of a demo node that join.py has joined with others. NODE_MAIN: the function of that node.
extern "C" int NODE_MAIN(int argc, char** argv);

int main(int argc, char** argv) { return NODE_MAIN(argc, argv); }
