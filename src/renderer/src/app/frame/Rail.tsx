/** Navigation rail with a link to each page, in groups. */
import { IconBook2 } from 'virtual:icons';
import { t } from '../../shared/messages/i18n.ts';
import { PAGE_GROUPS, PAGES, pagesFor, usePage } from '../pages.ts';
import { GUIDE } from '../../shared/registry/app-actions.ts';
import { openPage, type PageName } from '../../shared/stores/navigation-store.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import styles from './frame.module.css';

export function Rail() {
  const isProject = useCluster((snapshot) => snapshot.project !== null);
  const pagesIn = (group: string | null) => pagesFor(isProject).filter((page) => PAGES[page].group === group);
  return (
    <nav className={styles['rail']} aria-label={t('rail.label')}>
      <button type="button" className="chip visually-hidden" onClick={() => document.getElementById('page')?.focus()}>
        {t('rail.skip')}
      </button>
      <div className={styles['logo']}>
        <Logo />
        <strong>{t('app.name')}</strong>
      </div>
      {PAGE_GROUPS.filter((group) => pagesIn(group).length > 0).map((group) => (
        <div key={group} className={styles['group']} role="group" aria-label={t(`rail.${group}`)}>
          <span aria-hidden="true">{t(`rail.${group}`)}</span>
          {pagesIn(group).map((page) => (
            <PageLink key={page} page={page} />
          ))}
        </div>
      ))}
      <div className={styles['group']}>
        <a className={styles['link']} href={GUIDE} target="_blank" rel="noreferrer" title={t('courses.guide')}>
          <IconBook2 size={18} stroke={1.6} />
          <span>{t('courses.guide')}</span>
        </a>
        {pagesIn(null).map((page) => (
          <PageLink key={page} page={page} />
        ))}
      </div>
    </nav>
  );
}

function PageLink({ page }: { page: PageName }) {
  const isCurrent = usePage() === page;
  const { name, icon: PageIcon } = PAGES[page];
  return (
    <a
      className={styles['link']}
      href={`#/${page}`}
      title={t(name)}
      aria-current={isCurrent ? 'page' : undefined}
      onClick={() => openPage(page)}
    >
      <PageIcon size={18} stroke={1.6} />
      <span>{t(name)}</span>
    </a>
  );
}

/** The app logo: two planets orbiting a lamp. */
function Logo() {
  return (
    <svg
      width="22"
      height="22"
      viewBox="0 0 32 32"
      fill="none"
      stroke="var(--compute)"
      strokeWidth="1.6"
      aria-hidden="true"
    >
      <circle cx="16" cy="16" r="13" opacity=".45" />
      <circle cx="16" cy="16" r="7.5" opacity=".7" />
      <circle cx="16" cy="16" r="3" fill="var(--retry)" stroke="none" />
      <circle cx="25.2" cy="6.8" r="2.7" fill="var(--compute)" stroke="none" />
      <circle cx="10.7" cy="21.3" r="2.3" fill="var(--storage)" stroke="none" />
    </svg>
  );
}
