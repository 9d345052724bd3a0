//! The systems that packages are built on and for.

/// An operating system. Other Unix systems count as Linux, whose tools and file formats they share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum System {
    Linux,
    MacOs,
    Windows,
}

impl System {
    pub(crate) const HOST: Self = match (cfg!(target_os = "macos"), cfg!(windows)) {
        (true, _) => Self::MacOs,
        (_, true) => Self::Windows,
        _ => Self::Linux,
    };
}

/// A platform that releases are built for.
#[derive(Clone, Copy)]
pub(crate) struct Platform {
    /// Its name in options and file names.
    pub(crate) name: &'static str,
    pub(crate) system: System,
    /// Rust's name for it.
    pub(crate) target: &'static str,
}

const fn platform(name: &'static str, system: System, target: &'static str) -> Platform {
    Platform { name, system, target }
}

pub(crate) const PLATFORMS: [Platform; 7] = [
    platform("linux-x86_64", System::Linux, "x86_64-unknown-linux-gnu"),
    platform("linux-arm64", System::Linux, "aarch64-unknown-linux-gnu"),
    platform("musl-x86_64", System::Linux, "x86_64-unknown-linux-musl"),
    platform("musl-arm64", System::Linux, "aarch64-unknown-linux-musl"),
    platform("macos-x86_64", System::MacOs, "x86_64-apple-darwin"),
    platform("macos-arm64", System::MacOs, "aarch64-apple-darwin"),
    platform("windows-x86_64", System::Windows, "x86_64-pc-windows-gnu"),
];

impl Platform {
    pub(crate) fn has_glibc(self) -> bool {
        self.target.ends_with("linux-gnu")
    }

    pub(crate) fn has_musl(self) -> bool {
        self.target.ends_with("musl")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn release_workflow_builds_every_platform() {
        let names = PLATFORMS.map(|platform| platform.name).join(", ");
        assert!(include_str!("../../.github/workflows/release.yml").contains(&format!("platform: [{names}]")));
    }
}
