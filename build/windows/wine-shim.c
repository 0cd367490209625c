// The parts of Windows 10 that Go programs need and Wine 8 lacks. Only tests use this file.
//
// build/wine.sh installs it as bcryptprimitives.dll. The Go runtime loads that library before it
// looks up other system functions, so the library can substitute them in an unmodified binary.
// WINE_SHIM_HIDE names one function that then cannot be found, as on an older Windows.
#include <winsock2.h>
#include <windows.h>
#include <winternl.h>
#include <ntsecapi.h>
#include <string.h>

__declspec(dllexport) BOOL WINAPI ProcessPrng(void *buffer, SIZE_T size) {
	return RtlGenRandom(buffer, size);
}

// Go turns off two kinds of ICMP reports on each UDP socket. Wine sends neither.
#define UDP_CONNRESET _WSAIOW(IOC_VENDOR, 12)
#define UDP_NETRESET _WSAIOW(IOC_VENDOR, 15)

static typeof(WSAIoctl) *wine_WSAIoctl;

static int WINAPI shim_WSAIoctl(SOCKET socket, DWORD code, void *in, DWORD in_size, void *out, DWORD out_size,
				DWORD *returned, WSAOVERLAPPED *overlapped, LPWSAOVERLAPPED_COMPLETION_ROUTINE done) {
	if (code == UDP_CONNRESET || code == UDP_NETRESET) {
		*returned = 0;
		return 0;
	}
	return wine_WSAIoctl(socket, code, in, in_size, out, out_size, returned, overlapped, done);
}

// Wine has no POSIX-style delete or rename. Report that as Windows does, so that Go uses its fallback.
#define NOT_IMPLEMENTED ((NTSTATUS)0xC0000002)
#define INVALID_INFO_CLASS ((NTSTATUS)0xC0000003)

static typeof(NtSetInformationFile) *wine_NtSetInformationFile;

static NTSTATUS WINAPI shim_NtSetInformationFile(HANDLE file, IO_STATUS_BLOCK *result, void *data, ULONG size,
						 FILE_INFORMATION_CLASS kind) {
	NTSTATUS status = wine_NtSetInformationFile(file, result, data, size, kind);
	if (status == NOT_IMPLEMENTED) status = INVALID_INFO_CLASS;
	return status;
}

// The SQLite driver reserves a placeholder and fills it with memory and file views. A placeholder
// here is an unmapped range, used once, in an arena far from the addresses that Wine and Go choose.
#define ARENA_START (0x20ULL << 40)
#define ARENA_END (0x50ULL << 40)
#define GRANULE 0x10000ULL
#define PRESERVE_PLACEHOLDER 0x2
#define REPLACE_PLACEHOLDER 0x4000
#define RESERVE_PLACEHOLDER 0x40000

static void *WINAPI shim_VirtualAlloc2(HANDLE process, void *address, SIZE_T size, ULONG flags, ULONG protection,
				       void *parameters, ULONG parameter_count) {
	static ULONG_PTR unused = ARENA_START;
	if (!(flags & RESERVE_PLACEHOLDER)) {
		return VirtualAllocEx(process, address, size, flags & ~REPLACE_PLACEHOLDER, protection);
	}
	ULONG_PTR start = __atomic_fetch_add(&unused, (size + GRANULE - 1) & -GRANULE, __ATOMIC_RELAXED);
	if (start + size > ARENA_END) {
		SetLastError(ERROR_NOT_ENOUGH_MEMORY);
		return NULL;
	}
	return (void *)start;
}

static BOOL WINAPI shim_VirtualFree(void *address, SIZE_T size, DWORD flags) {
	if (flags & PRESERVE_PLACEHOLDER) return TRUE; // splits a placeholder
	BOOL in_arena = (ULONG_PTR)address >= ARENA_START && (ULONG_PTR)address < ARENA_END;
	return VirtualFree(address, size, flags) || in_arena;
}

static void *WINAPI shim_MapViewOfFile3(HANDLE mapping, HANDLE process, void *address, ULARGE_INTEGER offset, SIZE_T size,
					ULONG flags, ULONG protection, void *parameters, ULONG parameter_count) {
	DWORD access = protection == PAGE_READWRITE ? FILE_MAP_WRITE : FILE_MAP_READ;
	return MapViewOfFileEx(mapping, access, offset.HighPart, offset.LowPart, size, address);
}

static BOOL WINAPI shim_UnmapViewOfFile2(HANDLE process, void *address, ULONG flags) {
	return UnmapViewOfFile(address);
}

// Wine runs every service with the user's privileges, and rejects the setting that limits them.
static BOOL WINAPI shim_ChangeServiceConfig2W(SC_HANDLE service, DWORD setting, void *value) {
	return ChangeServiceConfig2W(service, setting, value) ||
	       (setting == SERVICE_CONFIG_REQUIRED_PRIVILEGES_INFO && GetLastError() == ERROR_INVALID_LEVEL);
}

static const struct substitute {
	const char *name;
	void *function;
	void *original; // where to store Wine's function, if the substitute calls it
} substitutes[] = {
	{"WSAIoctl", shim_WSAIoctl, &wine_WSAIoctl},
	{"NtSetInformationFile", shim_NtSetInformationFile, &wine_NtSetInformationFile},
	{"VirtualAlloc2", shim_VirtualAlloc2},
	{"VirtualFree", shim_VirtualFree},
	{"MapViewOfFile3", shim_MapViewOfFile3},
	{"UnmapViewOfFile2", shim_UnmapViewOfFile2},
	{"ChangeServiceConfig2W", shim_ChangeServiceConfig2W},
	{NULL},
};

static char hidden[64];

static FARPROC WINAPI shim_GetProcAddress(HMODULE library, const char *name) {
	if (IS_INTRESOURCE(name)) return GetProcAddress(library, name); // an ordinal
	if (strcmp(name, hidden) == 0) {
		SetLastError(ERROR_PROC_NOT_FOUND);
		return NULL;
	}
	for (const struct substitute *s = substitutes; s->name; s++) {
		if (strcmp(name, s->name) != 0) continue;
		if (s->original) *(FARPROC *)s->original = GetProcAddress(library, name);
		return s->function;
	}
	return GetProcAddress(library, name);
}

// DllMain replaces GetProcAddress in the program's import address table.
BOOL WINAPI DllMain(HINSTANCE library, DWORD event, void *reserved) {
	if (event != DLL_PROCESS_ATTACH) return TRUE;
	GetEnvironmentVariableA("WINE_SHIM_HIDE", hidden, sizeof hidden);

	char *image = (char *)GetModuleHandleW(NULL);
	IMAGE_NT_HEADERS *headers = (IMAGE_NT_HEADERS *)(image + ((IMAGE_DOS_HEADER *)image)->e_lfanew);
	IMAGE_DATA_DIRECTORY table = headers->OptionalHeader.DataDirectory[IMAGE_DIRECTORY_ENTRY_IAT];
	void **imports = (void **)(image + table.VirtualAddress);
	void *wanted = GetProcAddress(GetModuleHandleW(L"kernel32"), "GetProcAddress");
	DWORD protection;
	if (!VirtualProtect(imports, table.Size, PAGE_READWRITE, &protection)) return FALSE;
	for (size_t i = 0; i < table.Size / sizeof *imports; i++) {
		if (imports[i] == wanted) imports[i] = shim_GetProcAddress;
	}
	return VirtualProtect(imports, table.Size, protection, &protection);
}
